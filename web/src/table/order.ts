// The order of a list. A live value is read once, when the user asks to sort by it.
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Rate } from "../api/readings";
import { params } from "../frame/router";
import { loadRates } from "../live/rates";
import type { Value } from "../model/csv";
import { compareNames } from "../model/format";
import type { Item } from "../model/network";
import type { Column } from "./columns";

export type RateMap = Map<string, Rate>;

export const valueIn = ({ rate, value }: Column, item: Item, rates?: RateMap) =>
  rate ? rates?.get(rate.keyOf(item))?.[rate.field] : value?.(item);

export const ratesFor = (items: Item[], column?: Column) =>
  loadRates(column?.rate ? items.map(column.rate.keyOf) : []);

/** Numbers begin with the largest, texts with the first. */
const compareValues = (column: Column, a: Value, b: Value) =>
  column.numeric
    ? parseFloat(`${b ?? -1}`) - parseFloat(`${a ?? -1}`)
    : compareNames(`${a ?? ""}`, `${b ?? ""}`);

export function useOrder(items: Item[], columns: Column[], groupOf?: (item: Item) => string) {
  const { sort, reverse } = params.value;
  const column = columns.find(({ title }) => title === sort) ?? columns[0]!;
  const [reading, setReading] = useState<{ rates?: RateMap; round: number }>({ round: 0 });
  const sortAgain = () =>
    void ratesFor(items, column)
      .catch(() => undefined)
      .then((rates) => setReading(({ round }) => ({ rates, round: round + 1 })));
  useEffect(() => column.rate && sortAgain(), [sort, reverse, items.length > 0]);

  const sorted = (some: Item[], rates?: RateMap) =>
    some
      .map((item) => ({ item, group: groupOf?.(item) ?? "", value: valueIn(column, item, rates) }))
      .sort(
        (a, b) =>
          compareNames(a.group, b.group) ||
          (reverse ? -1 : 1) * compareValues(column, a.value, b.value) ||
          compareNames(a.item.node ?? "", b.item.node ?? ""),
      )
      .map(({ item }) => item);

  /** Whether the rows whose rates are known would be in another order now. */
  function hasChanged(rows: Item[], rates: RateMap) {
    const known = rows.filter((item) => valueIn(column, item, rates) !== undefined);
    return sorted(known, rates).some((item, i) => item !== known[i]);
  }

  const rows = useMemo(() => sorted(items, reading.rates), [items, sort, reverse, reading]);
  return { rows, column, round: reading.round, sortAgain, hasChanged };
}

export type Order = ReturnType<typeof useOrder>;
