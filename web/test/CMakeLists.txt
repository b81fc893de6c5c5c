# The web UI's tests. A browser test declares its suites in its first comment.
add_custom_target(node_modules ${CMAKE_SOURCE_DIR}/scripts/build-page --install)
set(web IN ${CMAKE_SOURCE_DIR}/web BUILDS node_modules)
kar_test(web_lint SUITES lint SECONDS 40 ${web} COMMAND npm run --silent lint)
kar_test(web_unit SUITES unit SECONDS 10 ${web} COMMAND npm test --silent)

file(GLOB browser_tests CONFIGURE_DEPENDS browser/*.test.ts)
foreach(f IN LISTS browser_tests)
    get_filename_component(n ${f} NAME_WE)
    kar_declared_tests(web_${n} ${f} BUILDS node_modules vm_kernel
        COMMAND env -C ${CMAKE_SOURCE_DIR}/web node_modules/.bin/tsx --test-reporter=spec ${f})
endforeach()
