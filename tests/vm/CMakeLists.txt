# Tests that need a machine of their own: each *_test.sh boots it with lab/vm. An emulated machine keeps
# one processor busy, seldom its second one, so there run as many as there are processors; but for those
# with three nodes in it, which would find each other silent.
file(GLOB vm_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.sh)
list(FILTER vm_tests EXCLUDE REGEX "(boot|firewall_move|libvirt|containers|names|netmap|package|powercut|upgrade)_test\\.sh$")

# guests.sh compiles its own static copy; this one is for the compiler's warnings.
add_library(guest_tool OBJECT guest_tool.c)
target_link_libraries(guest_tool PRIVATE kar_flags)

function(kar_vm_test name file label timeout_s)
    add_test(NAME ${name} COMMAND ${file} ${ARGN})
    set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT ${timeout_s}
        ENVIRONMENT "KAR_BUILD=${CMAKE_BINARY_DIR}")
endfunction()

kar_vm_test(vm_native ${CMAKE_CURRENT_SOURCE_DIR}/native_in_vm.sh vm 1500)
kar_vm_test(vm_cluster ${CMAKE_CURRENT_SOURCE_DIR}/native_in_vm.sh vm 1500 vm-cluster)
kar_vm_test(vm_tenant ${CMAKE_CURRENT_SOURCE_DIR}/native_in_vm.sh vm 2400 vm-tenant)
kar_vm_test(vm_powercut_test ${CMAKE_CURRENT_SOURCE_DIR}/powercut_test.sh vm 1500)
kar_vm_test(package_test ${CMAKE_CURRENT_SOURCE_DIR}/package_test.sh vm 1500)
foreach(f IN LISTS vm_tests)
    get_filename_component(n ${f} NAME_WE)
    kar_vm_test(vm_${n} ${f} vm 1500)
endforeach()
foreach(row ifupdown-taken-static ifupdown2-adopted-static networkd-followed-dhcp networkmanager-followed-slaac)
    kar_vm_test(vm_boot_${row} ${CMAKE_CURRENT_SOURCE_DIR}/boot_test.sh vm 2400 --dev ${row})
endforeach()
kar_vm_test(vm_native_whole ${CMAKE_CURRENT_SOURCE_DIR}/native_in_vm.sh vm-long 3600 --long)
kar_vm_test(vm_tenant_long ${CMAKE_CURRENT_SOURCE_DIR}/native_in_vm.sh vm-long 3600 vm-tenant-long)
kar_vm_test(vm_tenant_isolation_long ${CMAKE_CURRENT_SOURCE_DIR}/tenant_isolation_test.sh vm-long 3600 --long)
kar_vm_test(vm_boot_test ${CMAKE_CURRENT_SOURCE_DIR}/boot_test.sh vm-long 10800 --long)
kar_vm_test(vm_rollback_power_all ${CMAKE_CURRENT_SOURCE_DIR}/rollback_power_test.sh vm-long 3600 --long)
kar_vm_test(vm_vale_guests_nested ${CMAKE_CURRENT_SOURCE_DIR}/vale_guests_test.sh vm-long 3600 --nested)
kar_vm_test(vm_firewall_move_test ${CMAKE_CURRENT_SOURCE_DIR}/firewall_move_test.sh vm-long 3600)
kar_vm_test(vm_upgrade_test ${CMAKE_CURRENT_SOURCE_DIR}/upgrade_test.sh vm-long 3600)
kar_vm_test(vm_containers_test ${CMAKE_CURRENT_SOURCE_DIR}/containers_test.sh vm-long 3600)
kar_vm_test(vm_libvirt_test ${CMAKE_CURRENT_SOURCE_DIR}/libvirt_test.sh vm-long 3600)
kar_vm_test(vm_nic_netdevsim ${CMAKE_CURRENT_SOURCE_DIR}/nic_test.sh vm-long 1800 --long)
kar_vm_test(vm_names_test ${CMAKE_CURRENT_SOURCE_DIR}/names_test.sh vm-long 1800)
kar_vm_test(vm_netmap_test ${CMAKE_CURRENT_SOURCE_DIR}/netmap_test.sh vm-long 1500)
set_tests_properties(vm_netmap_test vm_upgrade_test PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(vm_cluster vm_tenant_test vm_demo_test vm_tutorial_test PROPERTIES PROCESSORS 2)
# The longest ones first, so that none is left alone at the end.
set_tests_properties(vm_native vm_tenant package_test vm_powercut_test PROPERTIES COST 100)
