// Saves a table as a file.
import { toCsv, type Value } from "../model/csv";

export function downloadCsv(name: string, rows: Value[][]) {
  const link = document.createElement("a");
  // Spreadsheets read UTF-8 only after a byte order mark.
  link.href = URL.createObjectURL(new Blob(["\ufeff", toCsv(rows)], { type: "text/csv" }));
  link.download = `${name}.csv`;
  link.click();
  URL.revokeObjectURL(link.href);
}
