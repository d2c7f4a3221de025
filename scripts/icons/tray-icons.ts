/** Draws the tray icon: birds, and a badge whose shape shows the node's state. */

const states = ['idle', 'working', 'paused', 'attention', 'offline'] as const;
type TrayShape = (typeof states)[number];
/** `template` icons are tinted by macOS. A `tile` has a background of its own, for panels of any colour. */
type TrayPaint = 'template' | 'on-dark' | 'on-light' | 'tile';

const marks: Readonly<Record<TrayShape, (ink: string) => string>> = {
  idle: (ink) => `<circle cx="11.5" cy="11.5" r="2.9" fill="none" stroke="${ink}" stroke-width="1.5"/>`,
  working: (ink) =>
    `<circle cx="11.5" cy="11.5" r="2.9" fill="none" stroke="${ink}" stroke-width="1.5"/><path d="M11.5 8.6a2.9 2.9 0 0 1 0 5.8z" fill="${ink}"/>`,
  paused: (ink) => `<path d="M9 8h2v7H9zM13 8h2v7h-2z" fill="${ink}"/>`,
  attention: (ink) => `<path d="M11 7h2v5h-2zM11 13h2v2h-2z" fill="${ink}"/>`,
  offline: (ink) =>
    `<circle cx="11.5" cy="11.5" r="2.9" fill="none" stroke="${ink}" stroke-width="1.4"/><path d="M8.2 14.8 14.8 8.2" stroke="${ink}" stroke-width="1.4" stroke-linecap="round"/>`,
};

const colours: Readonly<Record<'on-dark' | 'on-light', Readonly<Record<TrayShape | 'bird', string>>>> = {
  'on-dark': {
    bird: '#ffffff',
    idle: '#ffffff',
    working: '#5ee0a0',
    paused: '#ffd166',
    attention: '#ff8a75',
    offline: '#b6bfca',
  },
  'on-light': {
    bird: '#1b2733',
    idle: '#1b2733',
    working: '#0b7a4b',
    paused: '#8a5a00',
    attention: '#b3261e',
    offline: '#5b6672',
  },
};

const birds = (ink: string, path: string): string =>
  `<path d="${path}" fill="none" stroke="${ink}" stroke-width="1.7" stroke-linecap="round" stroke-linejoin="round"/>`;

function ring(ink: string, eighths: number): string {
  const circle = `<circle cx="8" cy="8" r="6.6" fill="none" stroke="${ink}" stroke-width="2.2" pathLength="8"`;
  return `${circle} opacity="0.3"/>${circle} stroke-dasharray="${eighths + 0.4} 8" transform="rotate(-90 8 8)"/>`;
}

const onTile = (drawing: string): string =>
  `<rect width="16" height="16" rx="3.6" fill="#245a96"/><g transform="translate(1.4 1.4) scale(0.825)">${drawing}</g>`;

/** Returns the SVG for each state and for each eighth of progress, 16 units wide. */
export function traySvgs(paint: TrayPaint): (readonly [name: string, svg: string])[] {
  const inkOf = (what: TrayShape | 'bird'): string =>
    paint === 'template' ? '#000000' : colours[paint === 'tile' ? 'on-dark' : paint][what];
  const svg = (drawing: string): string =>
    `<svg xmlns="http://www.w3.org/2000/svg" width="16" height="16" viewBox="0 0 16 16">${paint === 'tile' ? onTile(drawing) : drawing}</svg>`;
  const two = birds(inkOf('bird'), 'M3.5 5.2 7 1.7l3.5 3.5M1.2 11.2 4 8.4l2.6 2.8');
  const one = birds(inkOf('bird'), 'M5.3 9.2 8 6.4l2.7 2.8');
  return [
    ...states.map((state) => [state, svg(two + marks[state](inkOf(state)))] as const),
    ...Array.from({ length: 8 }, (_, at) => [`progress-${at}`, svg(one + ring(inkOf('working'), at))] as const),
  ];
}
