// A name that does not fit loses its middle, never its end: enp65s0f0 and enp65s0f1 differ there.

export function Name({ of }: { of: string }) {
  // Only ASCII is cut in two; that would break up letters and directions of other scripts.
  const cut = /^[!-~]{7,}$/.test(of);
  return (
    <b class="fit" title={of}>
      <bdi>{cut ? of.slice(0, -4) : of}</bdi>
      {cut && of.slice(-4)}
    </b>
  );
}
