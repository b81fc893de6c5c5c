# Tests that boot a machine or a guest of their own. Each declares its suites in its first comment.
file(GLOB vm_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.sh)
list(FILTER vm_tests EXCLUDE REGEX "/boot_test\\.sh$")
foreach(f IN LISTS vm_tests)
    get_filename_component(n ${f} NAME_WE)
    kar_declared_tests(vm_${n} ${f} BUILDS vm_kernel COMMAND ${f})
endforeach()
add_dependencies(suite_guests netmap_control_test)

function(boot_row row seconds)
    kar_test(vm_boot_test.${row} SUITES boot SECONDS ${seconds} BUILDS programs vm_kernel
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/boot_test.sh --dev ${row})
endfunction()
foreach(row ifupdown-taken-static ifupdown2-adopted-static networkd-followed-dhcp networkmanager-followed-slaac)
    boot_row(${row} 400)
endforeach()
foreach(manager ifupdown ifupdown2 networkd netplan networkmanager)
    foreach(mode followed adopted taken)
        boot_row(${manager}-${mode} 450)
    endforeach()
endforeach()

# guests.sh compiles its own static copy; this one is for the compiler's warnings.
add_library(guest_tool OBJECT guest_tool.c)
target_link_libraries(guest_tool PRIVATE kar_flags)
