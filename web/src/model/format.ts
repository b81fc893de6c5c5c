// Numbers, times and lists in the page's words.

/** A missing value is never shown as 0. */
export const UNKNOWN = "–";

const collator = new Intl.Collator("en", { numeric: true });
/** Orders names with numbers counted as numbers: n2 before n10. */
export const compareNames = (a: string, b: string) => collator.compare(a, b);

export const count = (n: number, one: string, many = one + "s") => `${n} ${n === 1 ? one : many}`;

export const kindName = (kind: string) =>
  ["vlan", "vale", "nic"].includes(kind) ? kind.toUpperCase() : kind;

export const clockTime = (at: number | string) => new Date(at).toTimeString().slice(0, 8);

export function age(ms: number) {
  const s = Math.max(0, Math.floor(ms / 1000));
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min`;
  return s < 172_800 ? `${Math.floor(s / 3600)} h` : `${Math.floor(s / 86_400)} d`;
}

/** "a, b, c and 4 more" */
export const someOf = (names: string[], most = 3) =>
  names.slice(0, most).join(", ") + (names.length > most ? ` and ${names.length - most} more` : "");
