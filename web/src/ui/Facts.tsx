// Small lists and tables of facts. What is not known or does not apply is left out.
import type { ComponentChildren } from "preact";

export function Facts({ of }: { of: Record<string, ComponentChildren> }) {
  return (
    <dl class="kv">
      {Object.entries(of).map(
        ([name, value]) =>
          (value || value === 0) && (
            <>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </>
          ),
      )}
    </dl>
  );
}

export function SmallTable({ heads, rows }: { heads: string[]; rows?: ComponentChildren[][] }) {
  return rows?.length ? (
    <table class="mini">
      <thead>
        <tr>
          {heads.map((head) => (
            <th>{head}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr>
            {row.map((cell) => (
              <td>{cell}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  ) : null;
}
