const logText =
  Array.from({ length: 1_240 }, (_unused, line) =>
    line % 97 === 40
      ? `\u001b[33m[warning]\u001b[0m frame ${line * 24}: non-monotonic timestamps, adjusted`
      : line === 0
        ? 'Input #0, mov, from A004_C001.mov: 00:04:11.20, 3840x2160, 25 fps'
        : line % 31 === 12
          ? `\u001b[32mkeyframe\u001b[0m at ${(line * 0.96).toFixed(2)} s`
          : `frame=${String(line * 24).padStart(6)} fps=187 q=23.0 size=${String(line * 212).padStart(7)}KiB time=00:0${Math.floor(line / 400)}:${String(Math.floor(line / 7) % 60).padStart(2, '0')} speed=7.48x`,
  ).join('\n') + '\n';

export function demoOutput(offset: number) {
  const text = logText.slice(offset);
  const warning = { stream: 'stderr', missingBytes: 0, text: 'Past duration 0.99 too large\n' } as const;
  return {
    parts: text === '' ? [] : [{ stream: 'stdout', missingBytes: 0, text } as const, warning],
    next: { stdout: logText.length, stderr: 0, order: 0 },
    totalBytes: logText.length,
    ended: false,
    droppedBytes: 0,
    source: 'worker' as const,
  };
}
