# The boot sector of a virtual machine that writes numbered records to its disk, one a second.
# Sector 1 counts the boots. Each further sector gets its own number.
        .code16
        ljmp $0, $start
start:  xor %ax, %ax
        mov %ax, %ds
        sti
        mov $0x4200, %ax        # the BIOS's extended read
        call disk
        incw buffer
write:  mov $0x4300, %ax        # extended write
        call disk
        mov $18, %cx
pause:  hlt                     # until the next tick of the timer
        loop pause
        incw sector
        mov sector, %ax
        mov %ax, buffer
        jmp write

disk:   mov $0x80, %dl
        mov $packet, %si
        int $0x13
        ret

        .set buffer, 0x8000
packet: .word 16, 1, buffer, 0  # its size, the number of sectors, and their place in memory
sector: .quad 1
        .org 510
        .word 0xaa55
