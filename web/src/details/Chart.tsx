// An hour of traffic. uPlot is loaded when the first chart is shown.
import { useEffect, useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import type { Rates } from "../api/readings";
import { isDark } from "../frame/settings";
import { clockTime, quantity } from "../model/format";
import { viewWidth } from "../ui/width";

const minuteOf = (seconds: number) => clockTime(seconds * 1000).slice(0, 5);

function optionsFor(element: HTMLElement, onCursor: (index?: number | null) => void): uPlot.Options {
  // A canvas cannot read tokens, so the stylesheet hands them over in properties of the element.
  const { accentColor, color, borderColor, caretColor, font } = getComputedStyle(element);
  const axis = { stroke: color, font, ticks: { show: false }, grid: { stroke: borderColor, width: 1 } };
  return {
    width: element.clientWidth,
    height: element.clientHeight,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false } },
    scales: { y: { range: (_, _min, max) => [0, Math.max(1000, max * 1.1)] } },
    axes: [
      { ...axis, size: 24, values: (_, ticks) => ticks.map(minuteOf) },
      { ...axis, size: 64, values: (_, ticks) => ticks.map((tick) => quantity(tick)) },
    ],
    series: [
      {},
      { stroke: accentColor, fill: caretColor, width: 1.5, points: { show: true, size: 2 } },
      { stroke: color, dash: [4, 2] },
    ],
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx)] },
  };
}

export function Chart({ rates }: { rates?: Rates }) {
  const ref = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<uPlot>();
  const [cursor, setCursor] = useState<number | null>();
  const { rx_bps = [], tx_bps = [] } = rates?.rows[0]?.history ?? {};
  const times = rx_bps.map((_, i) => Date.parse(rates!.until!) / 1000 - (rx_bps.length - i) * rates!.step_s!);

  useEffect(() => {
    const element = ref.current!;
    const made = import("uplot").then(
      ({ default: Plot }) => new Plot(optionsFor(element, setCursor), [[], [], []], element),
      () => undefined,
    );
    void made.then(setPlot);
    return () => void made.then((old) => old?.destroy());
  }, [isDark.value, viewWidth.value]);
  useEffect(() => plot?.setData([times, rx_bps, tx_bps]), [plot, rates]);

  const [received, sent] = [rx_bps, tx_bps].map((series) =>
    quantity(cursor == null ? series.filter((n) => n !== null).sort((a, b) => b - a)[0] : series[cursor]),
  );
  return (
    <>
      <div ref={ref} class="plot" role="img" aria-label="Traffic of the last hour" />
      <small class="mute">
        {cursor == null ? "Busiest minute" : minuteOf(times[cursor] ?? 0)}: {received} received, {sent} sent
      </small>
    </>
  );
}
