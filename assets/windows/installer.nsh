# Skein's additions to electron-builder's NSIS installer. Its templates (app-builder-lib/templates/nsis) insert the custom* macros.
# This file is compiled twice: for the installer, and with BUILD_UNINSTALLER for the uninstaller.
!include LogicLib.nsh
!include FileFunc.nsh
!include WordFunc.nsh
!include WinMessages.nsh
# electron-builder's own check for running processes needs these two, and leaves them out when customCheckAppRunning exists.
!include getProcessInfo.nsh
Var pid

!define SKEIN_PACKAGE "resources\skein"
# A separate registry key, because every update deletes electron-builder's.
!define SKEIN_KEY "Software\Skein\Installer"
!define SKEIN_RUN_KEY "Software\Microsoft\Windows\CurrentVersion\Run"

!ifndef BUILD_UNINSTALLER
  Var skeinWasRunning
  Var skeinOldFolder
!endif

!macro customHeader
  LangString skeinOpenWith ${LANG_ENGLISH} "Open with Skein"
  LangString skeinOpenWith ${LANG_GERMAN} "Mit Skein öffnen"
  LangString skeinFirewallQuestion ${LANG_ENGLISH} "Allow your other machines to connect to this one?$\n$\nThis opens TCP ports 41730–41739 and UDP port 5353 in Windows Firewall and needs administrator rights. If you choose No, “skein doctor” shows how to do it later."
  LangString skeinFirewallQuestion ${LANG_GERMAN} "Dürfen sich deine anderen Rechner mit diesem verbinden?$\n$\nDas öffnet die TCP-Ports 41730–41739 und den UDP-Port 5353 in der Windows-Firewall und braucht Administratorrechte. Bei „Nein“ zeigt „skein doctor“, wie es später geht."
!macroend

# The node, its data and start at login belong to one user, and an elevated installer could not stop or restart them as that user.
!macro customInstallMode
  ${If} $hasPerMachineInstallation != "1"
    StrCpy $isForceCurrentInstall "1"
  ${EndIf}
!macroend

# Sets $R1 to 1 if a process runs FILE. Windows refuses to open a running executable for writing.
!macro skeinIsRunning FILE
  StrCpy $R1 0
  ${If} ${FileExists} "${FILE}"
    ClearErrors
    FileOpen $R1 "${FILE}" a
    ${If} ${Errors}
      StrCpy $R1 1
    ${Else}
      FileClose $R1
      StrCpy $R1 0
    ${EndIf}
  ${EndIf}
!macroend

# Waits for at most ten seconds.
!macro skeinWaitForExit FILE
  ${For} $R2 1 50
    !insertmacro skeinIsRunning "${FILE}"
    ${If} $R1 == 0
      ${Break}
    ${EndIf}
    Sleep 200
  ${Next}
!macroend

# electron-builder would kill the node. An orderly stop hands over its tasks, locks and coordination first.
!macro customCheckAppRunning
  StrCpy $R0 $INSTDIR
  !ifndef BUILD_UNINSTALLER
    # The user may have chosen another folder for the new version.
    ReadRegStr $R1 SHELL_CONTEXT "${INSTALL_REGISTRY_KEY}" InstallLocation
    ${If} $R1 != ""
      StrCpy $R0 $R1
    ${EndIf}
    StrCpy $skeinOldFolder $R0
  !endif

  # Versions without a bundled Node do not know --quit.
  ${If} ${FileExists} "$R0\${SKEIN_PACKAGE}\lib\node.exe"
    # Stop the app first, because it would restart the node.
    !insertmacro skeinIsRunning "$R0\${APP_EXECUTABLE_FILENAME}"
    ${If} $R1 == 1
      !ifndef BUILD_UNINSTALLER
        StrCpy $skeinWasRunning 1
      !endif
      Exec '"$R0\${APP_EXECUTABLE_FILENAME}" --quit'
      !insertmacro skeinWaitForExit "$R0\${APP_EXECUTABLE_FILENAME}"
    ${EndIf}

    # A node from another installation is left alone.
    !insertmacro skeinIsRunning "$R0\${SKEIN_PACKAGE}\lib\node.exe"
    ${If} $R1 == 1
      nsExec::Exec /TIMEOUT=60000 '"$R0\${SKEIN_PACKAGE}\lib\node.exe" "$R0\${SKEIN_PACKAGE}\lib\out\cli\main.cjs" daemon stop'
      Pop $R1
      !ifndef BUILD_UNINSTALLER
        ${If} $R1 == 0
          StrCpy $skeinWasRunning 1
        ${EndIf}
      !endif
      !insertmacro skeinWaitForExit "$R0\${SKEIN_PACKAGE}\lib\node.exe"
    ${EndIf}
  ${EndIf}

  # Kills the remaining processes, such as a node on another home, after asking the user.
  !insertmacro IS_POWERSHELL_AVAILABLE
  !insertmacro _CHECK_APP_RUNNING
!macroend

# Sets $R0 to 0 if the firewall has a rule named Skein. Reading needs no administrator.
!macro skeinFindFirewallRule
  nsExec::Exec '"$SYSDIR\netsh.exe" advfirewall firewall show rule name=Skein'
  Pop $R0
!macroend

# The same rules as `skein doctor` prints. A silent installer adds them only with /FIREWALL.
!macro skeinOfferFirewallRules
  !insertmacro skeinFindFirewallRule
  ${If} $R0 != 0
    ${GetParameters} $R0
    ClearErrors
    ${GetOptions} $R0 "/FIREWALL" $R1
    ${IfNot} ${Errors}
    ${OrIf} ${Cmd} `MessageBox MB_YESNO|MB_ICONQUESTION "$(skeinFirewallQuestion)" /SD IDNO IDYES`
      # One elevated cmd for all rules means one UAC prompt. The full path keeps it from running a netsh in the current folder.
      StrCpy $R0 "$SYSDIR\netsh.exe advfirewall firewall add rule name=Skein dir=in action=allow"
      # A firewall prompt that was cancelled earlier has left block rules.
      StrCpy $R1 '$SYSDIR\netsh.exe advfirewall firewall delete rule name=all dir=in program="$INSTDIR\${SKEIN_PACKAGE}\lib\node.exe"'
      ClearErrors
      ExecShellWait runas "$SYSDIR\cmd.exe" "/d /c $R1 & $R0 protocol=TCP localport=41730-41739 & $R0 protocol=UDP localport=5353" SW_HIDE
      ${IfNot} ${Errors}
        WriteRegDWORD HKCU "${SKEIN_KEY}" AddedFirewallRules 1
      ${EndIf}
    ${EndIf}
  ${EndIf}
!macroend

# An entry in Explorer's menu. Without NeverDefault, it would open every file that has no other program.
!macro skeinAddVerb CLASS
  WriteRegStr HKCU "Software\Classes\${CLASS}\shell\Skein" "" "$(skeinOpenWith)"
  WriteRegStr HKCU "Software\Classes\${CLASS}\shell\Skein" NeverDefault ""
  WriteRegStr HKCU "Software\Classes\${CLASS}\shell\Skein" Icon "$INSTDIR\${APP_EXECUTABLE_FILENAME}"
  WriteRegStr HKCU "Software\Classes\${CLASS}\shell\Skein\command" "" '"$INSTDIR\${APP_EXECUTABLE_FILENAME}" -- "%1"'
!macroend

# After an update into another folder, the login entry and the Path must name the new one.
!macro skeinFollowMove
  ${If} $skeinOldFolder != ""
  ${AndIf} $skeinOldFolder != $INSTDIR
    ReadRegStr $R0 HKCU "${SKEIN_RUN_KEY}" Skein
    ${WordReplace} "$R0" "$skeinOldFolder\" "$INSTDIR\" "+" $R1
    ${If} $R1 != $R0
      WriteRegStr HKCU "${SKEIN_RUN_KEY}" Skein $R1
    ${EndIf}
    !insertmacro skeinReplaceInPath ";$skeinOldFolder\${SKEIN_PACKAGE};" ";$INSTDIR\${SKEIN_PACKAGE};"
  ${EndIf}
!macroend

!macro customInstall
  !insertmacro skeinFollowMove
  !insertmacro skeinAddVerb "*"
  !insertmacro skeinAddVerb Directory
  # Explorer offers those entries for up to 15 files. "Send to" passes a larger selection to one process.
  CreateShortcut "$SENDTO\Skein.lnk" "$INSTDIR\${APP_EXECUTABLE_FILENAME}"
  # Add the rules before the node listens, or Windows shows its own firewall prompt.
  !insertmacro skeinOfferFirewallRules
  ${If} $skeinWasRunning == 1
    # The app starts the node. It must not inherit the rights of an installer that was run as administrator.
    ${StdUtils.ExecShellAsUser} $R0 "$INSTDIR\${APP_EXECUTABLE_FILENAME}" "open" "--hidden"
  ${EndIf}
!macroend

# Rules that the user added may serve another installation. A silent uninstaller must not raise a UAC prompt.
!macro skeinRemoveFirewallRules
  ReadRegDWORD $R0 HKCU "${SKEIN_KEY}" AddedFirewallRules
  UserInfo::GetAccountType
  Pop $R1
  ${If} $R0 == 1
    ${If} $R1 == "Admin"
    ${OrIfNot} ${Silent}
      ClearErrors
      ExecShellWait runas "$SYSDIR\netsh.exe" "advfirewall firewall delete rule name=Skein" SW_HIDE
      ${IfNot} ${Errors}
        DeleteRegKey HKCU "${SKEIN_KEY}"
        DeleteRegKey /ifempty HKCU "Software\Skein"
      ${EndIf}
    ${EndIf}
  ${EndIf}
!macroend

# Sets $R0 to 1 if the command line in a registry value starts a program of this installation.
!macro skeinStartsFromHere KEY NAME
  ReadRegStr $R0 HKCU "${KEY}" "${NAME}"
  StrCpy $R1 $R0 1
  ${If} $R1 == '"'
    StrCpy $R0 $R0 "" 1
  ${EndIf}
  StrLen $R1 "$INSTDIR\"
  StrCpy $R1 $R0 $R1
  StrCpy $R0 0
  ${If} $R1 == "$INSTDIR\"
    StrCpy $R0 1
  ${EndIf}
!macroend

# Changes what “Install the command line” has added. OLD and NEW include the semicolons around the folder.
!macro skeinReplaceInPath OLD NEW
  ReadRegStr $R0 HKCU Environment Path
  # NSIS truncates long strings silently, so a Path near its limit is left as it is.
  StrLen $R1 "$R0;;${NEW}"
  IntOp $R1 $R1 + 1
  ${If} $R1 < ${NSIS_MAX_STRLEN}
    ${WordReplace} ";$R0;" "${OLD}" "${NEW}" "+" $R1
    ${If} $R1 != ";$R0;"
      StrCpy $R1 $R1 -1 1
      WriteRegExpandStr HKCU Environment Path $R1
      SendMessage ${HWND_BROADCAST} ${WM_SETTINGCHANGE} 0 "STR:Environment" /TIMEOUT=2000
    ${EndIf}
  ${EndIf}
!macroend

!macro customUnInstall
  # A newer installer runs this uninstaller with --updated.
  ${IfNot} ${isUpdated}
    !insertmacro skeinStartsFromHere "${SKEIN_RUN_KEY}" Skein
    ${If} $R0 == 1
      DeleteRegValue HKCU "${SKEIN_RUN_KEY}" Skein
    ${EndIf}
    # The app registers skein:// links when it starts.
    !insertmacro skeinStartsFromHere "Software\Classes\skein\shell\open\command" ""
    ${If} $R0 == 1
      DeleteRegKey HKCU "Software\Classes\skein"
    ${EndIf}
    !insertmacro skeinStartsFromHere "Software\Classes\*\shell\Skein\command" ""
    ${If} $R0 == 1
      DeleteRegKey HKCU "Software\Classes\*\shell\Skein"
      DeleteRegKey HKCU "Software\Classes\Directory\shell\Skein"
      Delete "$SENDTO\Skein.lnk"
    ${EndIf}
    !insertmacro skeinReplaceInPath ";$INSTDIR\${SKEIN_PACKAGE};" ";"
    !insertmacro skeinRemoveFirewallRules
  ${EndIf}
!macroend
