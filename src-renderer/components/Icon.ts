import type { Component } from 'svelte';

/** An icon component. It takes its size as a prop; the caller supplies the text for assistive technology. */
export type Icon = Component<{ size?: number | string; strokeWidth?: number | string; class?: string }>;
export type Tone = 'good' | 'warn' | 'bad' | 'busy' | 'accent' | 'quiet';
