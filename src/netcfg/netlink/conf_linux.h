/* conf_linux.h: the numeric sysctls in /proc/sys/net/ipv4/conf and ipv6/conf. `link` may also be
 * "all" or "default". */
#ifndef KAR_NETCFG_CONF_LINUX_H
#define KAR_NETCFG_CONF_LINUX_H

/* -1: there is no such sysctl, as on a link without this IP family. */
int conf_read(unsigned family, const char *link, const char *name);
/* Returns 0 or an errno. */
int conf_write(unsigned family, const char *link, const char *name, unsigned value);

#endif
