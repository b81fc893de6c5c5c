# kar: one target per room; the link edges below are the only edges allowed
# (base <- intent <- {netcfg, api, gossip} <- kard; cli sees base and intent). tests/tidy checks the includes.
cmake_minimum_required(VERSION 3.25)
file(STRINGS src/base/version.h release REGEX "^#define KAR_RELEASE ")
string(REGEX MATCH "[0-9.]+" release "${release}")
project(kar VERSION ${release} LANGUAGES C)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS src/base/version.h)

set(CMAKE_C_STANDARD 11)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)

include(GNUInstallDirs)
include(kar_bpf)
include(kar_flags)
include(kar_page)
include(kar_rooms)
include(kar_version)

add_subdirectory(src)
add_subdirectory(cli)
add_subdirectory(lab)
add_subdirectory(packaging)

option(KAR_TESTS "build the tests" ON)
option(KAR_FUZZ "build the fuzzers (clang)" OFF)
if(KAR_TESTS)
    enable_testing()
    add_subdirectory(tests)
    if(KAR_WEB)
        add_subdirectory(web/test)
    endif()
endif()
option(KAR_BENCH "build the benchmarks" ON)
if(KAR_BENCH AND NOT KAR_SANITIZE) # nobody times what is three times as slow
    add_subdirectory(bench)
endif()
