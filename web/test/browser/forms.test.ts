// From an empty cluster to guests that reach each other, without YAML or a command line.
import { BONDED, buildNetwork } from "./harness/build";
import { story } from "./harness/story";

story("forms", BONDED, {
  "a bond, VLANs, vmbr0, an overlay and a fast switch with ports": buildNetwork,
});
