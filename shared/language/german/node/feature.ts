import type { feature as english } from '../../english/node/feature.ts';

export const feature: Record<keyof typeof english, string> = {
  'feature.needsUpdate': '<t>{what}</t> braucht eine neuere Version von Skein auf <t>{machines}</t>.',
  'feature.updateOrRemove':
    'Aktualisiere Skein dort, die Daten bleiben dabei erhalten, oder entferne einen Rechner, der nicht wiederkommt.',
  'feature.justUpdated': 'Der Schwarm schaltet die Funktionen seiner neuen Version noch ein.',
  'feature.tryAgain': 'Versuch es gleich noch einmal.',
  'feature.thisRequest': 'Das',
  'feature.balancedJobInLog': 'Ein Auftrag, den sein Auftraggeber selbst verteilt und ins Protokoll schreibt,',
};
