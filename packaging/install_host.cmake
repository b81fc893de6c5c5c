# install_host.cmake: what the host's own programs look for in places of theirs, whatever the prefix is:
# the unit, the user, the settings, the hooks of libvirt and ifupdown2, the CNI and netavark plug-ins.
# Runs when `cmake --install` does, since --prefix is known only then.
#
#   prefix           settings        unit, user
#   /usr             /etc/kard       /lib/systemd/system, /usr/lib/sysusers.d
#   /usr/local       /etc/kard       /usr/local/lib/…
#   another, DIR     DIR/etc/kard    DIR/lib/…      a place to try it in: kard --root DIR reads them
#
# Set before: KAR_PACKAGING (this folder), KAR_MADE (room for a file that is made), KAR_SBINDIR.
string(REGEX REPLACE "/+$" "" prefix "${CMAKE_INSTALL_PREFIX}")
set(lib "${prefix}/lib")
set(units "${lib}/systemd/system")
set(settings "${prefix}/etc/kard")
if(prefix STREQUAL "/usr")
    set(units "/lib/systemd/system")
endif()
if(prefix MATCHES "^/usr(/local)?$")
    set(settings "/etc/kard")
endif()

set(KARD "${prefix}/${KAR_SBINDIR}/kard")
string(RANDOM LENGTH 16 run) # installs from one build directory may run in parallel
set(made "${KAR_MADE}/units-${run}")
foreach(unit kard.service kard-helper.socket kard-helper@.service kard-helper-guests.socket
        kard-helper-guests@.service kard-vale.service kard-guest.socket kard-guest.service kard-filter.socket
        kard-filter.service kard-netavark.service)
    configure_file("${KAR_PACKAGING}/${unit}" "${made}/${unit}" @ONLY)
    file(INSTALL DESTINATION "${units}" TYPE FILE FILES "${made}/${unit}")
endforeach()
get_filename_component(etc "${settings}" DIRECTORY)
configure_file("${KAR_PACKAGING}/libvirt-hook" "${made}/kar" @ONLY)
file(INSTALL DESTINATION "${etc}/libvirt/hooks/qemu.d" TYPE PROGRAM FILES "${made}/kar")
file(INSTALL DESTINATION "${etc}/network/if-pre-up.d" TYPE PROGRAM RENAME kar FILES "${KAR_PACKAGING}/ifupdown2-hook")
file(CREATE_LINK "${prefix}/${KAR_SBINDIR}/kard-cni" "${made}/cni" SYMBOLIC)
file(INSTALL DESTINATION "${lib}/cni" TYPE FILE RENAME kar FILES "${made}/cni")
file(CREATE_LINK "${prefix}/${KAR_SBINDIR}/kard-netavark" "${made}/netavark" SYMBOLIC)
file(INSTALL DESTINATION "${prefix}/libexec/netavark" TYPE FILE RENAME kar FILES "${made}/netavark")
file(REMOVE_RECURSE "${made}")
file(INSTALL DESTINATION "${lib}/sysusers.d" TYPE FILE RENAME kar.conf FILES "${KAR_PACKAGING}/kard.sysusers")
if(NOT EXISTS "$ENV{DESTDIR}${settings}/kard.yaml") # an operator's own stay
    file(INSTALL DESTINATION "${settings}" TYPE FILE FILES "${KAR_PACKAGING}/kard.yaml")
endif()
if("$ENV{DESTDIR}" STREQUAL "" AND settings STREQUAL "/etc/kard")
    message(STATUS "Next: systemd-sysusers && systemctl daemon-reload && systemctl enable --now kard kard-vale")
endif()
