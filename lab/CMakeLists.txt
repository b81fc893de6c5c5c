# The channel of lab/vm. lab/vm compiles its own copy, static and into the cache, so that it needs no
# build; this one is for the warnings and the tests.
add_library(vmlink_frame STATIC vmlink/frame.c)
target_link_libraries(vmlink_frame PUBLIC kar_flags)
target_include_directories(vmlink_frame PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/vmlink)
add_executable(vmlink vmlink/main.c vmlink/host.c vmlink/guest.c vmlink/tsc.c vmlink/forward.c)
target_link_libraries(vmlink PRIVATE vmlink_frame util)
