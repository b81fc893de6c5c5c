# The target `version` defines kar_version (base/version.h). Every build runs this file as a script,
# which rewrites the one generated source only when the version has changed.
if(CMAKE_SCRIPT_MODE_FILE)
    execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../scripts/version
        OUTPUT_VARIABLE version OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    file(CONFIGURE OUTPUT ${OUT}
        CONTENT "#include \"base/version.h\"\n\nconst char kar_version[] = \"${version}\";\n")
    return()
endif()

set(version_source ${CMAKE_BINARY_DIR}/version.c)
add_custom_target(version_source
    COMMAND ${CMAKE_COMMAND} -DOUT=${version_source} -P ${CMAKE_CURRENT_LIST_FILE}
    BYPRODUCTS ${version_source} COMMENT "Checking the commit" VERBATIM)
add_library(version STATIC ${version_source})
target_link_libraries(version PRIVATE kar_flags)
add_dependencies(version version_source)
