import type { FirewallRule } from '../../../shared/contract/diagnosis.ts';
import { defaultPorts } from '../../../shared/domain/address.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import type { NetworkProbe } from '../../ports/network-probe.ts';
import { msg } from '../../../shared/language/msg.ts';

const mdnsPort = 5353;
const socketfilterfw = 'sudo /usr/libexec/ApplicationFirewall/socketfilterfw';

/** The default range, and the member port if it lies outside: `['41730-41739', '4001']`. */
export function tcpPorts(memberPort: number | null): readonly string[] {
  const { first, last } = defaultPorts.range;
  const isCovered = memberPort === null || (memberPort >= first && memberPort <= last);
  return [`${first}-${last}`, ...(isCovered ? [] : [String(memberPort)])];
}

/**
 * Cancelling the prompt of Windows' firewall creates block rules for the program, which beat every allow rule. netsh cannot delete
 * only those, and the program may be a Node.js whose allow rules other servers need.
 */
function deleteBlockRules(executable: string): string {
  const pipeline = [
    `Get-NetFirewallApplicationFilter -Program '${executable.replaceAll("'", "''")}' -ErrorAction SilentlyContinue`,
    'Get-NetFirewallRule',
    'Where-Object Action -eq Block',
    'Where-Object Direction -eq Inbound',
    'Remove-NetFirewallRule',
  ];
  return `powershell -NoProfile -Command "${pipeline.join(' | ')}"`;
}

/** The commands that let Skein accept connections and mDNS, for each common firewall; this system's come first. */
export function firewallRules(
  memberPort: number | null,
  { os, executable }: NetworkProbe['system'],
): Unrendered<FirewallRule>[] {
  const tcp = tcpPorts(memberPort);
  const netsh = 'netsh advfirewall firewall add rule name=Skein dir=in action=allow';
  // The macOS firewall filters by program, not by port. In the desktop app the bundled Node listens, not the app.
  const bundledNode = '/Applications/Skein.app/Contents/Resources/skein/lib/node';
  const program = `'${(os === 'darwin' ? executable : bundledNode).replaceAll("'", "'\\''")}'`;
  return [
    {
      firewall: 'ufw',
      applies: os === 'linux',
      commands: [
        ...tcp.map((ports) => `sudo ufw allow ${ports.replace('-', ':')}/tcp`),
        `sudo ufw allow ${mdnsPort}/udp`,
      ],
    },
    {
      firewall: 'firewalld',
      applies: os === 'linux',
      commands: [
        `sudo firewall-cmd --permanent ${tcp.map((ports) => `--add-port=${ports}/tcp`).join(' ')} --add-service=mdns`,
        'sudo firewall-cmd --reload',
      ],
    },
    {
      firewall: 'Windows (Administrator)',
      applies: os === 'win32',
      ...(os === 'win32' && { steps: msg('doctor.windowsFirewallSteps', { program: executable }) }),
      commands: [
        ...(os === 'win32' ? [deleteBlockRules(executable)] : []),
        ...tcp.map((ports) => `${netsh} protocol=TCP localport=${ports}`),
        `${netsh} protocol=UDP localport=${mdnsPort}`,
      ],
    },
    {
      firewall: 'macOS',
      applies: os === 'darwin',
      ...(os === 'darwin' && { steps: msg('doctor.macFirewallSteps', { program: executable }) }),
      commands: [`${socketfilterfw} --add ${program}`, `${socketfilterfw} --unblockapp ${program}`],
    },
  ].sort((left, right) => Number(right.applies) - Number(left.applies));
}
