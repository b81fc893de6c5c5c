/* pci.h: the address of a PCI function, such as 0000:03:00.0. */
#ifndef KAR_BASE_PCI_H
#define KAR_BASE_PCI_H

#include <stdbool.h>

enum { PCI_TEXT = 16 };

/* Also takes the forms of lspci (03:00.0) and udev (pci-0000:03:00.0), and gives the kernel's.
 * false: it is none, and `ret` is unchanged. */
bool pci_parse(const char *text, char ret[PCI_TEXT]);

#endif
