// A real cluster for a browser test: lab/lab, with the kard and karctl of KARD and KARCTL.
import { execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const LAB = ROOT + "lab/lab";

export interface LabOptions {
  nodes?: number;
  topology?: string;
  /** The test makes VLANs: the lab is in a VM unless this kernel has 802.1Q. */
  vlans?: boolean;
  /** The test makes routers: the same, for VRFs. Its topology must name them. */
  tenants?: boolean;
  /** The nodes are no cluster yet. */
  apart?: boolean;
  /** In place of all that: so many racks of lab/racks. */
  racks?: number;
}

export async function startLab({ nodes, topology, vlans, tenants, apart, racks }: LabOptions = {}) {
  const env = { ...process.env, KAR_LAB: "web" + randomBytes(4).toString("hex") };
  const run = (args: string[], input?: string, program = LAB) =>
    new Promise<string>((resolve, reject) => {
      const child = execFile(program, args, { env, maxBuffer: 64 << 20 }, (error, output) =>
        error ? reject(new Error(error.message + output)) : resolve(output),
      );
      child.stdin!.end(input);
    });
  // Takes the lab down when its input closes, so also when this process is killed.
  const janitor = spawn("sh", ["-c", 'cat; exec "$0" down', LAB], {
    env,
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const gone = once(janitor, "exit");
  async function down() {
    janitor.stdin.end();
    await gone;
  }
  const options = [
    nodes && ["--nodes", `${nodes}`],
    topology && ["--topology", topology],
    !vlans && !tenants && "--native",
    apart && "--apart",
  ];
  const up = racks
    ? run(["--racks", `${racks}`], "", ROOT + "lab/racks")
    : run(["up", ...options.flatMap((option) => option || [])]);
  await up.catch(async (error) => {
    await down();
    throw error;
  });
  return {
    /** Any other verb of lab/lab: kill, start, cut, heal, guest. */
    lab: (...args: string[]) => run(args),
    exec: (node: string, ...command: string[]) => run(["exec", node, ...command]),
    karctl: (node: string, ...args: string[]) => run(["exec", node, "karctl", ...args]),
    apply: (node: string, yaml: string, ...args: string[]) =>
      run(["exec", node, "karctl", "apply", "--yes", "-f", "-", ...args], yaml),
    /** A fresh sign-in link to the node's page. */
    link: async (node: string, ...args: string[]) => /http\S+/.exec(await run(["web", node, ...args]))![0],
    down,
  };
}

export type Lab = Awaited<ReturnType<typeof startLab>>;
