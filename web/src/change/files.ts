// YAML files from and to the user's disk.
import { call } from "../api/client";
import { download } from "../ui/download";
import { showProblem } from "./dialog";
import { appendText } from "./edit";
import { openYaml } from "./open";
import type { Doc } from "./types";
import { toYaml } from "./yaml";

/** UTF-8 or UTF-16, as karctl reads them. */
async function readFile(file: File) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const [first, second] = bytes;
  const encoding =
    first === 0xff || second === 0 ? "utf-16le" : first === 0xfe || first === 0 ? "utf-16be" : "utf-8";
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
}

async function openFiles(files?: FileList | null) {
  const texts = await Promise.all([...(files ?? [])].map(readFile));
  if (texts.length) openYaml(texts.reduce(appendText));
}

export function chooseFiles() {
  const input = Object.assign(document.createElement("input"), {
    type: "file",
    multiple: true,
    accept: ".yaml,.yml,.json",
  });
  input.onchange = () => openFiles(input.files);
  input.click();
}

/** Attributes for an element on which files can be dropped. */
export const dropZone = {
  onDragOver: (event: DragEvent) => event.preventDefault(),
  onDrop(event: DragEvent) {
    if (event.dataTransfer?.files.length) event.preventDefault();
    void openFiles(event.dataTransfer?.files);
  },
};

/** Saves all objects, as they are now or were right after the change `at`. */
export function exportYaml(at?: string) {
  call<{ docs: Doc[] }>("history.export", { at }).then(
    ({ docs }) => download("network.yaml", toYaml(...docs)),
    showProblem,
  );
}
