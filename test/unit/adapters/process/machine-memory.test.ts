import { describe, expect, it } from 'vitest';
import { parseVmStat, underPressure } from '../../../../src-main/adapters/process/mac-memory.ts';
import { linuxMemoryReader, readMachineMemory } from '../../../../src-main/adapters/process/machine-memory.ts';
import { meterFromPs } from '../../../../src-main/adapters/process/tree-memory.ts';

const meminfo = 'MemTotal:   16000 kB\nMemFree:   100 kB\nMemAvailable:    9000 kB\nSwapFree:  2000 kB\n';
const onLinux = (files: Record<string, string>) =>
  linuxMemoryReader((path) => (path === '/proc/meminfo' ? meminfo : (files[path] ?? '')))();

describe('the memory of a machine', () => {
  it('is read on this system', () => {
    const { totalBytes, availableBytes } = readMachineMemory();
    expect(availableBytes).toBeGreaterThan(0);
    expect(availableBytes).toBeLessThan(totalBytes);
  });

  it('counts the file cache as available, also that of ZFS', () => {
    expect(onLinux({})).toEqual({ totalBytes: 16_384_000, availableBytes: 9_216_000, swapBytes: 2_048_000 });
    const arcstats = 'name   type data\nc_min   4    1000\nsize    4    5000\nhdr_size    4    7\n';
    expect(onLinux({ '/proc/spl/kstat/zfs/arcstats': arcstats }).availableBytes).toBe(9_220_000);
  });

  it('ignores the host’s ZFS cache in an LXC container', () => {
    const files = {
      '/proc/spl/kstat/zfs/arcstats': 'c_min 4 1000\nsize 4 5000000\n',
      '/proc/self/mountinfo': '90 80 0:61 /proc/meminfo /proc/meminfo rw - fuse.lxcfs lxcfs rw\n',
    };
    expect(onLinux(files).availableBytes).toBe(9_216_000);
  });

  it('is limited by every control group above the process', () => {
    const memory = onLinux({
      '/proc/self/cgroup': '0::/work.slice/skein.service\n',
      '/sys/fs/cgroup/work.slice/skein.service/memory.max': 'max\n',
      '/sys/fs/cgroup/work.slice/skein.service/memory.current': '100\n',
      '/sys/fs/cgroup/work.slice/memory.max': '4000\n',
      '/sys/fs/cgroup/work.slice/memory.current': '3900\n',
      '/sys/fs/cgroup/work.slice/memory.stat': 'anon 900\nfile 3000\ninactive_file 2000\nactive_file 1000\n',
    });
    expect(memory).toMatchObject({ totalBytes: 4_000, availableBytes: 3_100 });
  });

  it.each([
    ['0::/\n', 'memory.max', 'memory.current'],
    ['4:memory:/docker/abc\n', 'memory/memory.limit_in_bytes', 'memory/memory.usage_in_bytes'],
  ])('is that of the container in %j', (groups, limit, usage) => {
    const files = {
      '/proc/self/cgroup': groups,
      [`/sys/fs/cgroup/${limit}`]: '4000\n',
      [`/sys/fs/cgroup/${usage}`]: '1000\n',
    };
    expect(onLinux(files)).toMatchObject({ totalBytes: 4_000, availableBytes: 3_000 });
  });

  /** The available mebibytes of a Mac with 8 GiB, of which 1.5 are wired, at each pressure level. */
  function onSmallMac(compressedMiB: number): number[] {
    const sizes = {
      'Pages free': 64,
      'Pages active': 5_360 - compressedMiB,
      'Pages inactive': 1_200,
      'Pages speculative': 32,
      'Pages purgeable': 16,
      'File-backed pages': 1_400,
      'Pages stored in compressor': 3 * compressedMiB,
      'Pages occupied by compressor': compressedMiB,
    };
    const lines = Object.entries(sizes).map(([name, size]) => `${name}:      ${size * 64}.\n`);
    const statistics = parseVmStat(`Mach Virtual Memory Statistics: (page size of 16384 bytes)\n${lines.join('')}`)!;
    return [1, 2, 4].map((level) => Math.floor(underPressure(statistics, level) / 2 ** 20));
  }

  it('counts free, file-backed and purgeable pages on macOS, and none at critical pressure', () => {
    expect([onSmallMac(1_000), parseVmStat('')]).toEqual([[1_480, 1_480, 0], null]);
  });

  it('has room under a lasting warning of macOS, and less as more is compressed', () => {
    // The warning begins at half of 6,656 MiB.
    expect([3_328, 4_000, 4_400].map((compressed) => onSmallMac(compressed)[1])).toEqual([1_045, 373, 0]);
  });

  it('finds a task’s orphans and its children in other groups in the output of ps', () => {
    const meter = meterFromPs(
      '    1     0     1  9000\n   50    40    50     1\n   51     1    50    20\n   52    51    52   300\n',
    );
    expect(meter({ pid: 50, mark: '' }, 0).bytes).toBe(321 * 1_024);
  });
});
