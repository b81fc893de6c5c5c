/* pci.c: see pci.h. */
#include "base/pci.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Takes hexadecimal digits and the character after them. -1: they are not there. */
static long take(const char **text, size_t least, size_t most, char end)
{
    size_t n = strspn(*text, "0123456789abcdefABCDEF");
    if (n < least || n > most || (*text)[n] != end)
        return -1;
    long number = strtol(*text, NULL, 16);
    *text += n + (end != '\0');
    return number;
}

bool pci_parse(const char *text, char ret[PCI_TEXT])
{
    if (strncmp(text, "pci-", 4) == 0)
        text += 4;
    long domain = take(&text, 4, 5, ':'), bus = take(&text, 2, 2, ':');
    long slot = take(&text, 2, 2, '.'), function = take(&text, 1, 1, '\0');
    if (bus < 0 || slot < 0 || slot > 0x1f || function < 0 || function > 7)
        return false;
    snprintf(ret, PCI_TEXT, "%04x:%02x:%02x.%x", domain < 0 ? 0 : (unsigned)domain & 0xfffff,
        (unsigned)bus & 0xff, (unsigned)slot & 0x1f, (unsigned)function & 7);
    return true;
}
