# kar_bpf(TARGET FILE.c): compiles a BPF program. The target's sources get the bytes of its object,
# as an initializer, from <FILE_object.inc>.
find_program(CLANG clang REQUIRED)

function(kar_bpf target source)
    get_filename_component(name ${source} NAME_WE)
    set(out ${CMAKE_CURRENT_BINARY_DIR}/bpf/${name}_object)
    file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/bpf)
    add_custom_command(OUTPUT ${out}.inc
        COMMAND ${CLANG} -target bpf -O2 -ffreestanding -Wall -Wextra -I${CMAKE_SOURCE_DIR}/src
            -idirafter /usr/include/${CMAKE_LIBRARY_ARCHITECTURE} -MD -MF ${out}.d -MT ${out}.inc
            -c ${CMAKE_CURRENT_SOURCE_DIR}/${source} -o ${out}.o
        COMMAND od -An -v -tu1 ${out}.o | sed -E "s/ +([0-9]+)/\\1,/g" > ${out}.inc
        DEPENDS ${source} DEPFILE ${out}.d VERBATIM)
    target_sources(${target} PRIVATE ${out}.inc)
    target_include_directories(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/bpf)
endfunction()
