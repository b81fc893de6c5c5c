# karctl: everything but main() is a library, so that tests run whole command lines in memory.
file(GLOB_RECURSE cli_files CONFIGURE_DEPENDS *.c)
set(cli_main ${cli_files})
list(FILTER cli_files EXCLUDE REGEX "/main\\.c$")
list(FILTER cli_main INCLUDE REGEX "/main\\.c$")
kar_room(cli SOURCES ${cli_files} ROOMS intent schema_yaml)
target_include_directories(cli PUBLIC ${CMAKE_SOURCE_DIR}) # "cli/…"
add_executable(karctl ${cli_main})
target_link_libraries(karctl PRIVATE cli version)
install(TARGETS karctl DESTINATION ${CMAKE_INSTALL_BINDIR})
