# The web UI's tests, label `web`. They need web/node_modules, which building kard installs.
function(kar_web_test name)
    add_test(NAME web_${name} COMMAND ${ARGN} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}/web)
    set_tests_properties(web_${name} PROPERTIES LABELS web TIMEOUT 1500
        ENVIRONMENT "KARD=${CMAKE_BINARY_DIR}/src/kard;KARCTL=${CMAKE_BINARY_DIR}/cli/karctl")
endfunction()

kar_web_test(lint npm run --silent lint)
kar_web_test(unit npm test --silent)
file(GLOB browser_tests CONFIGURE_DEPENDS browser/*.test.ts)
foreach(f IN LISTS browser_tests)
    get_filename_component(n ${f} NAME_WE)
    kar_web_test(${n} ${CMAKE_SOURCE_DIR}/web/node_modules/.bin/tsx --test-reporter=spec ${f})
endforeach()
# The longest first, so that the others run beside it.
set_tests_properties(web_journey PROPERTIES COST 100)
set_tests_properties(web_tenants PROPERTIES SKIP_RETURN_CODE 77)
# Its agents take the whole machine.
set_tests_properties(web_racks PROPERTIES RUN_SERIAL ON)
