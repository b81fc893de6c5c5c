// From an empty cluster to guests that reach each other, without YAML or a command line.
// Then five faults, each fixed from its finding.
//
// test: weblong 120s 100%
import { BONDED, buildNetwork } from "./harness/build";
import { faultSteps } from "./harness/faults";
import { story } from "./harness/story";

story("forms", BONDED, {
  "a bond, VLANs, vmbr0, an overlay and a fast switch with ports": buildNetwork,
  ...faultSteps(),
});
