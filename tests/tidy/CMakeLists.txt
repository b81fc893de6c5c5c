# The rules of the house, and the proof that their checker sees a breach of each.
# Half a minute, several on a machine that builds beside them.
foreach(t tidy selftest)
    add_test(NAME tidy_${t} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${t}.sh)
    set_tests_properties(tidy_${t} PROPERTIES LABELS tidy TIMEOUT 600
        ENVIRONMENT "KAR_BUILD=${CMAKE_BINARY_DIR}")
endforeach()

# Every header compiles alone: each says itself what it needs. Once is enough.
if(KAR_SANITIZE)
    return()
endif()
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/src ${CMAKE_SOURCE_DIR}/src/*.h)
set(alone)
foreach(h IN LISTS headers)
    string(MAKE_C_IDENTIFIER ${h} id)
    set(f ${CMAKE_CURRENT_BINARY_DIR}/alone_${id}.c)
    file(CONFIGURE OUTPUT ${f} CONTENT "#include \"${h}\"\n")
    list(APPEND alone ${f})
endforeach()
add_library(headers_alone OBJECT ${alone})
target_include_directories(headers_alone PRIVATE ${CMAKE_SOURCE_DIR}) # clients of the agent include cli/
target_link_libraries(headers_alone PRIVATE kar_flags)
kar_pkg(headers_alone lmdb libuv jansson libnl-3.0)
