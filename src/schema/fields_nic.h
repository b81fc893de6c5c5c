/* fields_nic.h: tells the two sorts of fields of a nic object apart. */
#ifndef KAR_SCHEMA_FIELDS_NIC_H
#define KAR_SCHEMA_FIELDS_NIC_H

#include "schema/schema.h"

/* Whether the field tunes the device: an offload, queues, interrupts or SR-IOV. Unlike an MTU or an
 * address, that also makes sense on a member of a bond or a port of a bridge. */
bool nic_field_is_tuning(const struct field *f);

#endif
