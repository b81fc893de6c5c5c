/* qdisc.h: the root qdiscs that a port's field `qdisc` can name. */
#ifndef KAR_NETCFG_ROWS_QDISC_H
#define KAR_NETCFG_ROWS_QDISC_H

/* Their numbers are in the journal, and in their handles in the kernel: new ones at the end. */
enum qdisc { QDISC_NOQUEUE, QDISC_PFIFO_FAST, QDISC_FQ_CODEL, QDISC_FQ, QDISCS };

/* The kernel's name, which is also the field's value. */
static inline const char *qdisc_name(enum qdisc q)
{
    static const char *const names[QDISCS] = {"noqueue", "pfifo_fast", "fq_codel", "fq"};
    return names[q];
}

#endif
