// Tables as CSV (RFC 4180).

export type Value = string | number | undefined;

/** A spreadsheet runs text that begins with = + - or @ as a formula; an apostrophe keeps it text. */
const field = (value: Value) =>
  typeof value === "string"
    ? `"${value.replace(/^(?=\s*[=+\-@]|[\t\r])/, "'").replaceAll('"', '""')}"`
    : (value ?? "");

export const toCsv = (rows: Value[][]) => rows.map((row) => row.map(field).join() + "\r\n").join("");
