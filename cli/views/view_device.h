/* view_device.h: the lines of `nic show` about the driver's settings, queues and drops. */
#ifndef KAR_CLI_VIEWS_VIEW_DEVICE_H
#define KAR_CLI_VIEWS_VIEW_DEVICE_H

#include "cli/views/view.h"

/* `device` may be NULL. */
void lines_of_device(struct table *t, const struct value *device);

#endif
