/** 2026-11-23T12:00:00Z */
export const noon = 1_795_435_200_000;
export const anna = { id: '12D3KooWanna', name: 'anna' };
export const berta = { id: '12D3KooWberta', name: 'berta' };
