# libkarvale, which needs the C library alone, and its example.
add_library(karvale SHARED karvale.c ../../service/fds_unix.c)
target_link_libraries(karvale PRIVATE kar_flags)
target_include_directories(karvale INTERFACE .)
set_target_properties(karvale PROPERTIES SOVERSION 0 PUBLIC_HEADER karvale.h)

add_executable(karvale-ping ping.c)
target_link_libraries(karvale-ping PRIVATE karvale kar_flags)
set_target_properties(karvale-ping PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/src)

# Relative, since the prefix may be chosen when installing.
file(RELATIVE_PATH include_from_lib ${CMAKE_INSTALL_FULL_LIBDIR} ${CMAKE_INSTALL_FULL_INCLUDEDIR})
configure_file(karvale.pc.in karvale.pc @ONLY)
install(TARGETS karvale)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/karvale.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
install(FILES ping.c DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples)
