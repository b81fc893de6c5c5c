// Live numbers and sparklines. Each renders alone when its rate changes.
import type { Series } from "../api/readings";
import { bothWays, columnScale, current, lastHour, lastMinutes } from "../live/rates";
import { quantity, threeDigits, unitOf, UNKNOWN } from "../model/format";

export type RateField = "rx_bps" | "tx_bps" | "errors";

/** A number in a column, in the column's unit. */
export function Rate({ of, field }: { of: string; field: RateField }) {
  const { ref, rate } = current.useRate<HTMLElement>(of);
  const value = rate?.[field];
  const scale = columnScale.value;
  return (
    <span ref={ref}>
      {value === undefined || field === "errors" ? (
        (value ?? UNKNOWN)
      ) : (
        <>
          {threeDigits(value, scale)} <span class="dim">{unitOf(scale)}</span>
        </>
      )}
    </span>
  );
}

/** What is received and sent together. */
export function Traffic({ of }: { of: string }) {
  const { ref, rate } = current.useRate<HTMLElement>(of);
  return (
    <span class="r" ref={ref}>
      {quantity(bothWays(rate), "b/s", columnScale.value)}
    </span>
  );
}

/** The rates of now, above a chart. */
export function Legend({ of }: { of: string }) {
  const { ref, rate } = current.useRate<HTMLDivElement>(of);
  return (
    <div class="legend" ref={ref}>
      <span>Received {quantity(rate?.rx_bps)}</span>
      <span>Sent {quantity(rate?.tx_bps)}</span>
    </div>
  );
}

const HEIGHT = 20;

/** One stroke for each run of known values, or the area below it. */
function pathOf(series: Series, top: number, area?: boolean) {
  return series
    .map((value, x) => {
      if (value === null) return "";
      const y = (HEIGHT - 1 - (value / top) * (HEIGHT - 2)).toFixed(1);
      const start = series[x - 1] == null ? `M${x} ${area ? `${HEIGHT}V` : ""}${y}` : "";
      return `${start}L${x + 1} ${y}${area && series[x + 1] == null ? `V${HEIGHT}` : ""}`;
    })
    .join("");
}

export function Sparkline({
  of,
  hour,
  height = hour ? 32 : HEIGHT,
}: {
  of: string;
  hour?: boolean;
  height?: number;
}) {
  const { ref, rate } = (hour ? lastHour : lastMinutes).useRate<SVGSVGElement>(of);
  const { rx_bps = [], tx_bps = [] } = rate?.history ?? {};
  const top = Math.max(1000, ...[...rx_bps, ...tx_bps].map(Number));
  return (
    <svg
      ref={ref}
      class="chart"
      height={height}
      viewBox={`0 0 ${rx_bps.length} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <path class="a" d={pathOf(rx_bps, top, true)} />
      <path class="o" d={pathOf(tx_bps, top)} />
      <path class="l" d={pathOf(rx_bps, top)} />
    </svg>
  );
}
