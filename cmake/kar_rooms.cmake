# kar_room(NAME [SOURCES…] [ROOMS…] [PKG…]): a static library of a room's files and its allowed edges.
find_package(PkgConfig REQUIRED)

function(kar_pkg target)
    foreach(p IN LISTS ARGN)
        string(MAKE_C_IDENTIFIER "PKG_${p}" var)
        pkg_check_modules(${var} REQUIRED IMPORTED_TARGET ${p})
        target_link_libraries(${target} PRIVATE PkgConfig::${var})
    endforeach()
endfunction()

# Not by pkg-config: Debian 12 has msgpack.pc and libmsgpackc, Debian 13 libmsgpack-c and a msgpack-c.pc
# whose include path does not exist.
function(kar_msgpack target)
    find_path(MSGPACK_INCLUDE_DIR msgpack.h REQUIRED)
    find_library(MSGPACK_LIBRARY NAMES msgpack-c msgpackc REQUIRED)
    target_include_directories(${target} SYSTEM PRIVATE ${MSGPACK_INCLUDE_DIR})
    target_link_libraries(${target} PRIVATE ${MSGPACK_LIBRARY})
endfunction()

function(kar_room name)
    cmake_parse_arguments(R "" "" "SOURCES;ROOMS;PKG" ${ARGN})
    if(NOT R_SOURCES) # a room that has only headers so far
        add_library(${name} INTERFACE)
        target_link_libraries(${name} INTERFACE kar_flags ${R_ROOMS})
        return()
    endif()
    add_library(${name} STATIC ${R_SOURCES})
    target_link_libraries(${name} PUBLIC kar_flags ${R_ROOMS})
    kar_pkg(${name} ${R_PKG})
endfunction()
