/** The least that an Electron app with a tray icon and a window can be. */
import { app, BrowserWindow, Menu, Tray } from 'electron';

app.on('window-all-closed', () => undefined);
void app.whenReady().then(() => {
  const tray = new Tray(process.env.ICON);
  tray.setContextMenu(Menu.buildFromTemplate([{ role: 'quit' }]));
  tray.on(
    'click',
    () => void new BrowserWindow({ width: 1240, height: 820 }).loadURL('data:text/html,<title>Bench</title>'),
  );
  app.on('quit', () => tray.destroy());
});
