# kar_page(TARGET): the target's sources get the web page's files from <page_files.inc>, and KAR_WEB.
option(KAR_WEB "build the web page into kard (needs Node)" ON)

function(kar_page target)
    if(NOT KAR_WEB)
        return()
    endif()
    # Always run: the script knows by a hash whether there is work, and else leaves the file alone.
    set(dir ${CMAKE_CURRENT_BINARY_DIR}/page_files)
    add_custom_target(page COMMAND ${CMAKE_SOURCE_DIR}/scripts/build-page ${dir}/page_files.inc
        BYPRODUCTS ${dir}/page_files.inc COMMENT "Checking the web page" VERBATIM)
    add_dependencies(${target} page)
    target_include_directories(${target} PRIVATE ${dir})
    target_compile_definitions(${target} PRIVATE KAR_WEB)
endfunction()
