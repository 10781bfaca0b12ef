/*
 * For tests that also run in qemu's user mode, as with the preset arm64. A program is some ten
 * times slower there, and some system calls are missing.
 */
#ifndef NORIA_TESTS_EMULATION_H
#define NORIA_TESTS_EMULATION_H

/** 1 if the build is for an emulator. tests/unit/CMakeLists.txt defines it then. */
#ifndef NORIA_EMULATED
#define NORIA_EMULATED 0
#endif

/** The number of rounds of a long random test: a tenth in an emulator. */
#define ROUNDS_OF(usual) ((usual) / (NORIA_EMULATED ? 10 : 1))

/**
 * Skip a test in which a start fails, or a program gets a signal at once. privilege/spawn.c shares
 * its memory with the new process and waits for it, but qemu turns CLONE_VFORK into a fork(2).
 */
#define skip_without_vfork()                                                                       \
    do {                                                                                           \
        if (NORIA_EMULATED)                                                                        \
            skip();                                                                                \
    } while (0)

#endif
