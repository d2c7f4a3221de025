# How the desktop app is packaged. The programs are bundled (scripts/build/build-desktop.ts), so no node_modules is packed.
# scripts/package/package-desktop.ts adds the headless package as resources/skein, the homepage, the postinst script and the AppArmor profiles.
appId: net.skein.desktop
productName: Skein
copyright: MIT licensed
directories:
  output: dist
  buildResources: assets
artifactName: ${productName}-${version}-${os}-${arch}.${ext}
files:
  - '!**/*'
  - package.json
  - out/main/**/*
  - out/preload/**/*
  - out/renderer/**/*
  - assets/tray/**/*
  - '!node_modules/**/*'
extraResources:
  - { from: assets/icons/256x256.png, to: icon.png }
asar: true
# The languages in shared/language. Without a locale's files, Chromium has no menus in it and app.getLocale() does not
# report it.
electronLanguages: [en, de]
npmRebuild: false
buildDependenciesFromSource: false
protocols:
  - name: Skein invitation
    schemes: [skein]
# These fuses prevent using the app as a Node runtime, attaching a debugger, and loading another app's code.
electronFuses:
  runAsNode: false
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  # The app stores no cookies. Their key would be in the macOS Keychain, which asks again for every ad-hoc signature.
  enableCookieEncryption: false
  grantFileProtocolExtraPrivileges: false
linux:
  # GitHub refuses two files in a release whose names differ only in case, as this .tar.gz and the headless one would.
  artifactName: ${productName}-desktop-${version}-${os}-${arch}.${ext}
  executableName: skein-desktop
  # Names the desktop entry after desktopName in package.json, so that the desktop associates the app's windows with
  # it.
  syncDesktopName: true
  category: Network
  synopsis: Share work across the machines you already own
  maintainer: The Skein authors
  icon: assets/icons
  target: [AppImage, deb, tar.gz]
# The package name "skein" belongs to the headless package.
deb:
  packageName: skein-desktop
  # Electron links these, and electron-builder's own list lacks them. fuse3 is for files on demand, the last two for the sandbox.
  fpm:
    [
      '--depends=libasound2t64 | libasound2',
      '--depends=libgbm1',
      '--depends=libatomic1',
      '--depends=fuse3',
      '--depends=bubblewrap',
      '--depends=passt',
    ]
toolsets:
  # A static runtime. The default one loads libfuse2, which Ubuntu 24.04 and Debian 13 do not install.
  appimage: 1.0.3
win:
  icon: assets/icon.ico
  target: [nsis]
nsis:
  oneClick: false
  perMachine: false
  allowToChangeInstallationDirectory: true
  include: assets/windows/installer.nsh
  # installer.nsh has messages in these languages; adding one without messages fails the build.
  installerLanguages: [en_US, de_DE]
mac:
  icon: assets/icon.icns
  category: public.app-category.utilities
  # An ad-hoc signature, because there is no certificate and Apple silicon runs nothing unsigned. With a certificate, remove these
  # three settings. The bundled Node is signed too, and electron-builder's default entitlements allow V8's JIT.
  identity: '-'
  hardenedRuntime: false
  # Signing again would change its pinned SHA-256, and the node could no longer send it to members.
  signIgnore: ['/micromamba/micromamba$']
  # The oldest version that both Electron and the bundled Node support.
  minimumSystemVersion: '13.5'
  extendInfo:
    # "Alternate" lists Skein under Open With, for types that macOS has an app for. "None" only accepts drops on the Dock.
    CFBundleDocumentTypes:
      - CFBundleTypeName: Media and folders
        CFBundleTypeRole: Viewer
        LSHandlerRank: Alternate
        LSItemContentTypes: [public.folder, public.image, public.movie, public.audio, public.plain-text, com.adobe.pdf]
      - CFBundleTypeName: Other files
        CFBundleTypeRole: Viewer
        LSHandlerRank: None
        LSItemContentTypes: [public.data]
    NSLocalNetworkUsageDescription: Skein finds your other machines in this network, and works with them.
    # The service types of adapters/libp2p/mdns-services.ts.
    NSBonjourServices: [_skein._udp, _skein-nearby._udp]
  target: [dmg, zip]
publish: null
