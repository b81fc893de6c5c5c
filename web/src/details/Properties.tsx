// Every field of an object: its value, its default, what it takes, and whether it can be changed.
import type { Json, KarObject } from "../api/types";
import { useQuery } from "../live/query";
import { joined, plain, UNKNOWN } from "../model/format";
import { Facts } from "../ui/Facts";

interface Field {
  name: string;
  takes: string;
  default?: Json;
}

/** The schema has the default port of VXLAN; that of Geneve differs, and gretap has none. */
function withDefault(object: KarObject, field: Field): Field {
  if (object.kind !== "overlay" || field.name !== "port") return field;
  if (object.spec.encapsulation === "geneve") return { ...field, default: 6081 };
  return object.spec.encapsulation === "gretap" ? { name: field.name, takes: field.takes } : field;
}

export function Properties({ object }: { object: KarObject & { fixed?: string[] } }) {
  const fields =
    useQuery<{ kinds: { fields: Field[] }[] }>("schema", { kind: object.kind }).data?.kinds[0]?.fields ?? [];
  const describe = (field: Field) => (
    <>
      {plain(object.spec[field.name] ?? field.default) || UNKNOWN}
      <div class="dim">
        {joined(
          [
            object.fixed?.includes(field.name) ? "read-only" : "writable",
            field.default !== undefined && `default ${plain(field.default)}`,
            field.takes,
          ],
          "; ",
        )}
      </div>
    </>
  );
  return (
    <Facts
      of={Object.fromEntries(fields.map((field) => [field.name, describe(withDefault(object, field))]))}
    />
  );
}
