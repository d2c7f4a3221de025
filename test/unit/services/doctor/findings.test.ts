import { describe, expect, it } from 'vitest';
import { english } from '../../../../shared/language/message.ts';
import { deriveFindings, type DoctorObservations } from '../../../../src-main/services/doctor/findings.ts';

const healthy: DoctorObservations = {
  links: [{ name: 'eth0', address: '10.0.0.2' }],
  multicast: { receivesOwnQuery: true, others: 3, copyAt: null },
  port: 4_001,
  system: { os: 'darwin', executable: "/Users/o'neil/node" },
  relayed: [],
  reached: [{ name: 'ben', arrives: true, aheadMs: 40 }],
  swarm: { name: 'home', away: [], members: 2, versions: '' },
  nearby: [],
};

const problems = (change: Partial<DoctorObservations>) =>
  deriveFindings({ ...healthy, ...change })
    .filter(({ state }) => state !== 'good')
    .map(({ about, state, text, next }) => `${about} ${state}: ${english(text)} ${english(next)}`);

describe('network diagnostics', () => {
  it('report no problems on a healthy network', () => {
    expect(problems({})).toEqual([]);
    expect(deriveFindings(healthy)).toHaveLength(5);
  });

  it.each<[string, Partial<DoctorObservations>, RegExp]>([
    [
      'no network but that of containers',
      { links: [{ name: 'docker0', address: '172.17.0.1', isVirtual: true }] },
      /^network bad: .* not connected to a network/,
    ],
    ['a VPN', { links: [...healthy.links, { name: 'wg0', address: '10.9.0.2' }] }, /^network notice: .*wg0/],
    ['a VPN of Windows', { links: [...healthy.links, { name: 'Work VPN', address: '10.9.0.2' }] }, /Work VPN/],
    [
      'a firewall that keeps questions in',
      { multicast: { receivesOwnQuery: false, others: 0, copyAt: null } },
      /^discovery bad: .*UDP port 5353/,
    ],
    [
      'a network for guests',
      { multicast: { receivesOwnQuery: true, others: 0, copyAt: null } },
      /^discovery notice: .*Guest networks.*skein join 192/,
    ],
    ['no discovery at all', { multicast: null }, /^discovery notice: .*--no-mdns/],
    [
      'a copied machine',
      { multicast: { receivesOwnQuery: true, others: 3, copyAt: '10.0.0.9' } },
      /^identity bad: .*10\.0\.0\.9.*skein doctor --new-key/,
    ],
    [
      'a firewall that keeps others out',
      { reached: [{ name: 'ben', arrives: false, aheadMs: 0 }] },
      /^reach bad: ben .*TCP ports 41730-41739, 4001/,
    ],
    ['a relay', { relayed: [{ name: 'cy', via: 'ben' }] }, /^reach notice: Traffic with cy is relayed through ben/],
    [
      'a clock that is behind',
      { reached: [{ name: 'ben', arrives: true, aheadMs: -300_000 }] },
      /^clock notice: The clock of ben is 5 min behind/,
    ],
    ['no swarm', { swarm: null }, /^swarm notice: .*not joined a swarm yet.*skein nearby/],
    [
      'no swarm, and somebody to join',
      { swarm: null, nearby: [{ name: 'ben', swarm: null }] },
      /^swarm notice: .*skein join NAME/,
    ],
    [
      'members that are away',
      { swarm: { name: 'home', away: ['cy', 'di'], members: 4, versions: '' } },
      /^swarm notice: cy, di are offline/,
    ],
  ])('report %s, with the next step', (_what, change, words) => {
    const found = problems(change);
    expect(found).toHaveLength(1);
    expect(found[0]).toMatch(words);
  });

  it('do not declare an untested firewall fine', () => {
    expect(problems({ reached: [{ name: 'ben', arrives: null, aheadMs: 0 }] })).toEqual([
      expect.stringMatching(/^reach notice: No other member/),
    ]);
  });

  it('list the rules for each firewall, those of this system first', () => {
    const rules = deriveFindings({ ...healthy, reached: [] }).flatMap((finding) => finding.rules ?? []);
    expect(rules.map(({ applies }) => applies)).toEqual([true, false, false, false]);
    expect(english(rules[0]?.steps)).toMatch(/^In System Settings .* “\/Users\/o'neil\/node”/);
    expect(rules.flatMap(({ commands }) => commands)).toEqual([
      "sudo /usr/libexec/ApplicationFirewall/socketfilterfw --add '/Users/o'\\''neil/node'",
      "sudo /usr/libexec/ApplicationFirewall/socketfilterfw --unblockapp '/Users/o'\\''neil/node'",
      'sudo ufw allow 41730:41739/tcp',
      'sudo ufw allow 4001/tcp',
      'sudo ufw allow 5353/udp',
      'sudo firewall-cmd --permanent --add-port=41730-41739/tcp --add-port=4001/tcp --add-service=mdns',
      'sudo firewall-cmd --reload',
      'netsh advfirewall firewall add rule name=Skein dir=in action=allow protocol=TCP localport=41730-41739',
      'netsh advfirewall firewall add rule name=Skein dir=in action=allow protocol=TCP localport=4001',
      'netsh advfirewall firewall add rule name=Skein dir=in action=allow protocol=UDP localport=5353',
    ]);
  });

  it('on Windows first delete the block rules of a cancelled prompt', () => {
    const system = { os: 'win32', executable: "C:\\O'Neil\\node.exe" };
    const [rule] = deriveFindings({ ...healthy, system, reached: [] }).flatMap((finding) => finding.rules ?? []);
    expect(rule?.commands[0]).toMatch(
      /^powershell .* -Program 'C:\\O''Neil\\node.exe' .*Action -eq Block .* Remove-NetFirewallRule"$/,
    );
  });
});
