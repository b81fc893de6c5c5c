// Traffic over time. uPlot is loaded when the first chart is shown.
import { useEffect, useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import type { Rates } from "../api/readings";
import { isDark } from "../frame/settings";
import { clockTime, quantity } from "../model/format";
import { viewWidth } from "../ui/width";

const minuteOf = (seconds: number) => clockTime(seconds * 1000).slice(0, 5);

function optionsFor(
  element: HTMLElement,
  unit: string,
  onCursor: (index?: number | null) => void,
): uPlot.Options {
  // A canvas cannot read tokens, so the stylesheet hands them over in properties of the element.
  const { accentColor, color, borderColor, caretColor, font } = getComputedStyle(element);
  const axis = { stroke: color, font, ticks: { show: false }, grid: { stroke: borderColor, width: 1 } };
  return {
    width: element.clientWidth,
    height: element.clientHeight,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false } },
    scales: { y: { range: (_, _min, max) => [0, Math.max(unit === "b/s" ? 1000 : 10, max * 1.1)] } },
    axes: [
      { ...axis, size: 24, values: (_, ticks) => ticks.map(minuteOf) },
      { ...axis, size: 64, values: (_, ticks) => ticks.map((tick) => quantity(tick, unit)) },
    ],
    series: [
      {},
      { stroke: accentColor, fill: caretColor, width: 1.5, points: { show: true, size: 2 } },
      { stroke: color, dash: [4, 2] },
    ],
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx)] },
  };
}

export function Chart({ rates, packets }: { rates?: Rates; packets: boolean }) {
  const ref = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<uPlot>();
  const [cursor, setCursor] = useState<number | null>();
  const history = rates?.rows[0]?.history;
  const [rx = [], tx = []] = packets
    ? [history?.rx_pps, history?.tx_pps]
    : [history?.rx_bps, history?.tx_bps];
  const unit = packets ? "p/s" : "b/s";
  const times = rx.map((_, i) => Date.parse(rates!.until!) / 1000 - (rx.length - i) * rates!.step_s!);

  useEffect(() => {
    const element = ref.current!;
    const made = import("uplot").then(
      ({ default: Plot }) => new Plot(optionsFor(element, unit, setCursor), [[], [], []], element),
      () => undefined,
    );
    void made.then(setPlot);
    return () => void made.then((old) => old?.destroy());
  }, [isDark.value, viewWidth.value]);
  useEffect(() => plot?.setData([times, rx, tx]), [plot, rates]);

  const [received, sent] = [rx, tx].map((series) =>
    quantity(
      cursor == null ? series.filter((n) => n !== null).sort((a, b) => b - a)[0] : series[cursor],
      unit,
    ),
  );
  return (
    <>
      <div ref={ref} class="plot" role="img" aria-label="Traffic over time" />
      <small class="mute">
        {cursor == null ? "Peak" : minuteOf(times[cursor] ?? 0)}: {received} received, {sent} sent
      </small>
    </>
  );
}
