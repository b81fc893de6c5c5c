/* kernel_feature.h: advice for a host whose kernel lacks a feature. */
#ifndef KAR_NETCFG_KERNEL_KERNEL_FEATURE_H
#define KAR_NETCFG_KERNEL_KERNEL_FEATURE_H

#include "netcfg/kernel/kernel.h"

const char *kernel_feature_advice(enum kernel_feature f);

#endif
