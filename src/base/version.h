/* version.h: the version of kar. CMake and scripts/version read the release number from here. */
#ifndef KAR_BASE_VERSION_H
#define KAR_BASE_VERSION_H

/* For people only: nodes learn each other's features from the published node status. */
#define KAR_RELEASE "0.6.0"

/* The release and the commit, as scripts/version prints them: "0.6.0+1a2b3c4". Only the programs
 * link it (the target `version`) and pass it down. So a new commit relinks no test, and a
 * simulation's packets are the same at every commit. */
extern const char kar_version[];

#endif
