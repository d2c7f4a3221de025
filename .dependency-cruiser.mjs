/**
 * Who may import whom (ARCHITECTURE.md, "Modules"), as rules. Each module names what it may use;
 * everything else is refused, and a file in no module is refused too.
 */
const nodeMessages = ['^shared/language/(msg|message|message-codes|stored-text|file-notice)\\.ts$'];
const domain = ['^shared/domain/', '^shared/assert\\.ts$', ...nodeMessages];
const contract = ['^shared/contract/'];
const language = ['^shared/language/'];
const windows = ['^src-main/windows/'];
const framing = ['^src-main/wire/(length-prefix|chunk-reader)\\.ts$'];
const npm = (...names) => `(^|/)node_modules/(${names.join('|')})(/|$)`;
const libp2pFamily = npm(
  'libp2p',
  '@libp2p',
  '@chainsafe/libp2p-noise',
  '@multiformats',
  'multicast-dns',
  'multiformats',
  '@types/multicast-dns',
);

/** Module → [the module's own files, what else it may import]. Files of one module may import each other. */
const modules = {
  'shared-domain': ['^shared/(domain/|assert\\.ts$)', nodeMessages],
  'shared-language': ['^shared/language/', [npm('intl-messageformat')]],
  'shared-contract': [
    '^shared/contract/',
    [...domain, ...language, npm('zod', '@orpc/contract', '@orpc/client', '@orpc/openapi')],
  ],
  'shared-notifications': ['^shared/notifications/', [...domain, ...contract, ...language]],
  'core-machine': ['^src-main/core/machine/', domain],
  'core-ranks': ['^src-main/core/ranks/', [...domain, '^src-main/core/machine/']],
  'core-election': ['^src-main/core/election/', [...domain, '^src-main/core/(machine|ranks)/']],
  'core-membership': ['^src-main/core/membership/', [...domain, '^src-main/core/(machine|ranks)/']],
  'core-paxos': ['^src-main/core/paxos/', [...domain, '^src-main/core/machine/']],
  'core-locks': ['^src-main/core/locks/', [...domain, '^src-main/core/machine/']],
  'core-kv': ['^src-main/core/kv/', [...domain, '^src-main/core/machine/']],
  'core-topics': ['^src-main/core/topics/', [...domain, '^src-main/core/machine/']],
  'core-queues': ['^src-main/core/queues/', [...domain, '^src-main/core/machine/']],
  'core-balancer': ['^src-main/core/balancer/', [...domain, '^src-main/core/machine/']],
  'core-delivery': ['^src-main/core/delivery/', [...domain, '^src-main/core/machine/']],
  'core-levels': ['^src-main/core/levels/', [...domain, '^src-main/core/machine/']],
  'core-inventory': ['^src-main/core/inventory/', [...domain, '^src-main/core/machine/']],
  'core-tasks': ['^src-main/core/tasks/', [...domain, '^src-main/core/(machine/|frozen/suspect-workers\\.ts$)']],
  'core-frozen': ['^src-main/core/frozen/', [...domain, '^src-main/core/(machine|queues|tasks)/']],
  'core-state-machine': [
    '^src-main/core/state-machine/',
    [...domain, '^src-main/core/(machine|levels|inventory|locks|kv|queues|ranks|tasks|frozen)/'],
  ],
  'core-job-log': ['^src-main/core/job-log/', [...domain, '^src-main/core/(machine|levels|tasks|state-machine)/']],
  'core-node': ['^src-main/core/node/', [...domain, '^src-main/core/']],
  wire: ['^src-main/wire/', [...domain, '^src-main/core/', npm('@bufbuild/protobuf')]],
  runtime: ['^src-main/runtime/', [...domain, '^src-main/(core|wire|ports)/']],
  store: ['^src-main/store/', [...domain, '^src-main/(ports|os)/', npm('zod')]],
  formats: [
    '^src-main/formats/',
    [
      ...domain,
      ...contract,
      ...language,
      '^src-main/(ports|os|store|core/(machine|levels|state-machine))/',
      npm('zod'),
    ],
  ],
  swarm: [
    '^src-main/swarm/',
    [...domain, '^src-main/(ports|core/machine|os|store|formats)/', npm('@multiformats', 'multiformats')],
  ],
  'adapters-libp2p': [
    '^src-main/adapters/libp2p/',
    [...domain, ...framing, '^src-main/(ports|core/machine|store|formats|swarm)/', libp2pFamily, npm('@noble/curves')],
  ],
  'adapters-disk': [
    '^src-main/adapters/disk/',
    [...domain, ...windows, '^src-main/(ports|core/machine|os)/', '^src-main/store/compaction\\.ts$'],
  ],
  'adapters-process': [
    '^src-main/adapters/process/',
    [...domain, ...windows, '^src-main/(ports|core/machine|os)/', npm('node-pty')],
  ],
  'adapters-system': [
    '^src-main/adapters/system/',
    [...domain, ...windows, '^src-main/(ports|core/machine|os)/', npm('pino')],
  ],
  'adapters-view': ['^src-main/adapters/view/', [...domain, '^src-main/(ports|os)/']],
  services: [
    '^src-main/services/',
    [
      ...domain,
      ...contract,
      ...framing,
      '^src-main/(runtime|ports|store|formats|swarm|core)/',
      '^src-main/windows/(cmd-quoting|code-page|final-path|known-folders)\\.ts$',
      '^src-main/(api/service-interfaces\\.ts$|os/)',
      npm('@exodus/bytes', 'chokidar', 'csv-parse', 'client-zip', 'croner', 'ignore', 'mediabunny', 'yaml', 'zod'),
    ],
  ],
  api: ['^src-main/api/', [...domain, ...contract, ...language, '^src-main/services/', npm('@orpc', 'zod')]],
  compose: [
    '^src-main/compose/',
    ['^shared/', '^src-main/(core|wire|ports|runtime|adapters|os|store|formats|swarm|services|api)/'],
  ],
  os: ['^src-main/os/', [...domain, ...contract, npm('@exodus/bytes', 'iconv-lite')]],
  windows: ['^src-main/windows/', [...domain, npm('iconv-lite')]],
  'hosts-shared': ['^src-main/hosts/[a-z-]+\\.ts$', [...domain, ...windows, ...framing, '^src-main/os/']],
  'hosts-node': [
    '^src-main/hosts/node/',
    [
      '^shared/',
      '^src-main/(api|ports|os|store|formats|windows)/',
      '^src-main/compose',
      '^src-main/hosts/[a-z-]+\\.ts$',
      npm('@orpc', '@prometheus-io', 'ws', '@types/ws', 'zod'),
    ],
  ],
  'hosts-operations': ['^src-main/hosts/operations/', ['^shared/', npm('@orpc')]],
  'hosts-cli': [
    '^src-main/hosts/cli/',
    [
      '^src-main/hosts/operations/',
      '^shared/',
      ...windows,
      '^src-main/(hosts/[a-z-]+\\.ts$|os/)',
      '^src-main/adapters/process/tracked-tree\\.ts$',
      npm('commander', 'csv-stringify', '@orpc', 'string-width', 'uqr'),
    ],
  ],
  'hosts-client': [
    '^src-main/hosts/client/',
    [
      '^src-main/hosts/operations/',
      '^shared/',
      '^src-main/hosts/[a-z-]+\\.ts$',
      '^src-main/windows/code-page\\.ts$',
      '^src-main/hosts/cli/(connection/(rpc-link|control-socket-path|text-channel|node-channel)|jobs/job-outcome)\\.ts$',
      npm('@orpc'),
    ],
  ],
  'hosts-electron': [
    '^src-main/hosts/electron/',
    [
      '^shared/',
      '^src-main/hosts/[a-z-]+\\.ts$',
      '^src-main/os/',
      '^src-main/adapters/process/login-shell\\.ts$',
      '^src-main/hosts/cli/connection/(node-connection|control-request|control-socket-path|download-result)\\.ts$',
      npm('electron', 'ws', '@types/ws', 'zod'),
    ],
  ],
  preload: ['^src-main/preload/', [...domain, ...contract, ...language, npm('electron')]],
  'renderer-components': [
    '^src-renderer/components/',
    ['^src-renderer/(format|styles)/', ...language, npm('svelte', 'bits-ui', '@lucide/svelte', 'uqr', 'virtua')],
  ],
  'renderer-format': ['^src-renderer/format/', [...domain, ...language, npm('svelte', '@exodus/bytes')]],
  'renderer-language': ['^src-renderer/language/', language],
  'renderer-state': [
    '^src-renderer/state/',
    ['^shared/', '^src-renderer/(api|format)/', npm('svelte', '@orpc', 'mediabunny')],
  ],
  'renderer-api': ['^src-renderer/api/', [...domain, ...contract, ...language, npm('@orpc', 'svelte')]],
  'renderer-views': [
    '^src-renderer/views/',
    ['^shared/', '^src-renderer/', npm('svelte', 'bits-ui', '@lucide/svelte', 'uqr', 'virtua')],
  ],
  'renderer-entry': [
    '^src-renderer/(main\\.ts|App\\.svelte|styles/|public/|[a-z.]+\\.config\\.[jt]s$)',
    [
      '^shared/',
      '^src-renderer/',
      npm('svelte', 'bits-ui', '@lucide/svelte', 'vite', '@sveltejs/vite-plugin-svelte', '@tailwindcss/vite'),
    ],
  ],
};

/** The folders of services, lowest first, and which of the earlier ones each may import. Type imports count too. */
const serviceFolders = {
  common: [],
  replica: ['common'],
  locks: ['common', 'replica'],
  kv: ['common', 'replica', 'locks'],
  calls: ['common', 'replica'],
  files: ['common', 'replica'],
  queues: ['common', 'replica', 'locks', 'files'],
  topics: ['common', 'replica'],
  dht: ['common', 'files'],
  mail: ['common'],
  load: ['common'],
  drills: ['common', 'replica'],
  recovery: ['common', 'replica'],
  disk: ['common', 'replica', 'files'],
  sending: ['common', 'replica', 'files'],
  programs: ['common', 'files'],
  environments: ['common', 'files', 'programs'],
  'job-files': ['common', 'replica', 'files'],
  jobs: ['common', 'replica', 'locks', 'calls', 'files', 'queues', 'programs', 'environments', 'job-files'],
  plans: ['common', 'replica', 'files', 'jobs', 'job-files'],
  consensus: ['common', 'replica', 'locks', 'recovery', 'disk'],
  doctor: ['common'],
  swarm: [
    'common',
    'programs',
    'environments',
    'replica',
    'locks',
    'files',
    'load',
    'recovery',
    'disk',
    'sending',
    'jobs',
    'job-files',
    'plans',
    'consensus',
    'doctor',
  ],
};

for (const [index, [folder, may]] of Object.entries(serviceFolders).entries()) {
  const later = may.find((other) => !Object.keys(serviceFolders).slice(0, index).includes(other));
  if (later !== undefined)
    throw new Error(`serviceFolders: ${folder} may not import ${later}, which is not listed before it`);
}

/** The subfolders of the large services, lowest first. Each imports only earlier ones, and none of the files beside them. */
const subfolderOrders = {
  files: [
    'paths',
    'inputs',
    'transfer',
    'manifests',
    'pieces',
    'ledger',
    'task-folders',
    'history',
    'workspaces',
    'task-changes',
    'projects',
    'writer',
    'changes',
    'results',
    'copies',
    'view',
  ],
  jobs: ['log', 'assign', 'inputs', 'variables', 'attach', 'output', 'run', 'views', 'hooks', 'submit'],
  'jobs/submit': [
    'parse',
    'resolve',
    'record',
    'select',
    'guess',
    'questions',
    'plan',
    'reuse',
    'check',
    'mistakes',
    'stages',
    'store',
    'steps',
  ],
  'jobs/run': ['attempt', 'supervise', 'admit', 'resources', 'prepare', 'execute', 'finish'],
};

function subfolderRules([service, order]) {
  const inside = `^src-main/services/${service}/`;
  const among = (folders) => `${inside}(${folders.join('|')})/`;
  const rule = (name, comment, from, to) => ({
    name: `${service.replace('/', '-')}-${name}`,
    severity: 'error',
    comment,
    from,
    to,
  });
  return [
    ...order.map((folder, at) =>
      rule(
        folder,
        'a subfolder may import only those before it in subfolderOrders',
        { path: among([folder]) },
        { path: inside, pathNot: among(order.slice(0, at + 1)) },
      ),
    ),
    rule(
      'has-an-order',
      'a new subfolder needs a place in subfolderOrders',
      { path: `${inside}[^/]+/`, pathNot: among(order) },
      {},
    ),
  ];
}

/** A program's folder, or the list of all of them. */
const particularProgram = '^src-main/services/programs/([^/]+/|built-in-programs\\.ts$)';

/** Types that every module may name: ports hold nothing but types, and may name the types of core. */
const typeModules = { ports: ['^src-main/ports/', [...domain, '^src-main/core/']] };

/** Modules that may use Node's own modules, and which; core, shared and the pages have none. */
const noNode = [
  'shared-domain',
  'shared-contract',
  'shared-notifications',
  'preload',
  ...Object.keys(modules).filter((folder) => /^(core|renderer)-/.test(folder)),
];

const importRule = ([folder, [own, may]]) => ({
  name: `module-${folder}`,
  severity: 'error',
  comment: `${folder} may import only what its row of the table names`,
  from: { path: own },
  to: { pathNot: [own, ...may], dependencyTypesNot: ['core'] },
});

const serviceRule = ([folder, may]) => ({
  name: `services-${folder}`,
  severity: 'error',
  comment: `services/${folder} may use only the modules below it that its row names`,
  from: { path: `^src-main/services/${folder}/` },
  to: {
    path: '^src-main/services/',
    pathNot: `^src-main/services/(${[folder, ...may].join('|')})/`,
  },
});

export default {
  forbidden: [
    ...Object.entries(modules).map(importRule),
    ...Object.entries(serviceFolders).map(serviceRule),
    ...Object.entries(subfolderOrders).flatMap(subfolderRules),
    {
      name: 'engine-knows-no-program',
      severity: 'error',
      comment: 'ask the ProgramRegistry, or add a part to the interface Program',
      from: {
        path: '^(shared|src-main|src-renderer)/',
        pathNot: [particularProgram, '^src-main/compose/programs\\.ts$'],
      },
      to: { path: particularProgram },
    },
    {
      name: 'every-service-has-a-module',
      severity: 'error',
      comment: 'a new folder of services needs a row in serviceFolders; only what puts them together lies outside',
      from: {
        path: '^src-main/services/',
        pathNot: [
          `^src-main/services/(${Object.keys(serviceFolders).join('|')})/`,
          '/services/(services|peer-lifecycle|running-peer)\\.ts$',
        ],
      },
      to: {},
    },
    {
      name: 'running-peer-only-in-composition',
      severity: 'error',
      comment: 'a service declares the dependencies it uses; only the composition code sees the whole peer',
      from: { pathNot: ['^src-main/services/(services|peer-lifecycle)\\.ts$', modules.compose[0]] },
      to: { path: '^src-main/services/running-peer\\.ts$' },
    },
    {
      ...importRule(Object.entries(typeModules)[0]),
      comment: 'ports hold types over the types of core and nothing else',
    },
    {
      name: 'ports-are-types',
      severity: 'error',
      comment: 'a port is only an interface, so it imports only types',
      from: { path: '^src-main/ports/' },
      to: { dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'protocols-without-node',
      severity: 'error',
      comment: 'shared, core and the pages run where there is no Node',
      from: { path: noNode.filter((folder) => folder !== 'renderer-entry').map((folder) => modules[folder][0]) },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'child-processes-in-one-module',
      severity: 'error',
      comment: 'programs start in adapters/process; the desktop host and the command line start only the node process',
      from: {
        path: '^src-main/',
        pathNot: [
          '^src-main/adapters/process/',
          ...windows,
          // The file worker runs `ls` there if koffi cannot be loaded.
          '^src-main/os/mac-metadata\\.ts$',
          '^src-main/hosts/(electron|cli)/',
        ],
      },
      to: { path: '^(node:)?child_process$' },
    },
    {
      name: 'state-is-written-by-the-store',
      severity: 'error',
      comment: 'declare a record in formats/records.ts instead',
      from: { pathNot: '^(src-main/store|test)/' },
      to: { path: '^src-main/store/atomic-file\\.ts$' },
    },
    {
      name: 'one-writer-of-users-folders',
      severity: 'error',
      comment: 'hand steps to FolderWriter, and read with paths/read-only-fs.ts',
      from: {
        path: '^src-main/services/files/(history|changes|results)/',
        // These keep folders of their own: in the home, and for pieces that wait to be joined.
        pathNot: '/(undo-store|tail-store|piece-results)\\.ts$',
      },
      to: {
        path: ['^(node:)?fs(/promises)?$', '^src-main/os/(single-files|own-folders|extended-attributes|libc)\\.ts$'],
      },
    },
    {
      name: 'writer-has-one-entrance',
      severity: 'error',
      comment: 'its phases are safe only in the order in which FolderWriter runs them',
      from: { path: '^src-main/', pathNot: '^src-main/services/files/writer/' },
      to: {
        path: '^src-main/services/files/writer/',
        pathNot: '/(folder-writer|steps|create-folder|interrupted-append)\\.ts$',
      },
    },
    {
      name: 'frozen-rules-only-in-core',
      severity: 'error',
      comment: 'the rules of earlier releases only replay stored entries; everything else works at the base level',
      from: { pathNot: '^(src-main/core|test)/' },
      to: { path: '^src-main/core/(frozen/|state-machine/rules-in-force\\.ts$)' },
    },
    {
      name: 'nothing-imports-tests',
      severity: 'error',
      from: { path: '^(shared|src-main|src-renderer)/' },
      to: { path: '^(test|scripts)/' },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    { name: 'no-unresolved', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'every-file-has-a-module',
      severity: 'error',
      comment: 'a new folder fails until someone decides what it is for: add it to the table first',
      from: {
        path: '^(shared|src-main|src-renderer)/',
        pathNot: [...Object.values(modules), ...Object.values(typeModules)].map(([own]) => own),
      },
      to: {},
    },
    {
      // A file that imports nothing has no import to judge, so it is judged as an orphan.
      name: 'every-orphan-has-a-module',
      severity: 'error',
      from: {
        orphan: true,
        path: '^(shared|src-main|src-renderer)/',
        pathNot: [...Object.values(modules), ...Object.values(typeModules)].map(([own]) => own),
      },
      to: {},
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '\\.d\\.ts$|^out/|^dist/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'svelte', 'node', 'default', 'types'],
      extensions: ['.ts', '.js', '.mjs', '.svelte', '.d.ts'],
    },
  },
};
