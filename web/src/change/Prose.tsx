// A help text of the schema, in which backticks enclose code.
import { capital } from "../model/format";

export const Prose = ({ text }: { text: string }) => (
  <span>{`${capital(text)}.`.split("`").map((part, i) => (i % 2 ? <code>{part}</code> : part))}</span>
);
