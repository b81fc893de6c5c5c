/* tuning.h: the settings that the tuning fields of a nic object ask of a device. Pure. */
#ifndef KAR_NETCFG_DEVICE_TUNING_H
#define KAR_NETCFG_DEVICE_TUNING_H

#include "netcfg/device/settings.h"
#include "schema/object.h"

/* Appends the rows to `ret`, and to `ret_lacks` an error for each field that the device cannot
 * have; its `at` is "/spec/FIELD". `actual` has the device's rows. The queues, interrupts and
 * virtual functions are those that exist now, so a change of their number takes a second plan. */
void tuning_render(const struct object *o, const char *node, const struct netstate *actual,
    const struct netif *l, struct netstate *ret, struct errs *ret_lacks);

#endif
