@echo off
rem Runs the command line of this checkout, which can also start a cluster on this machine: .\holdfast help
rem Builds the program if necessary. Requires a JDK 25.
setlocal DisableDelayedExpansion

rem The program reads the other settings of .env.
if not defined JAVA_HOME if exist "%~dp0.env" (
  for /f "usebackq tokens=1,* delims==" %%a in ("%~dp0.env") do if "%%a"=="JAVA_HOME" set "JAVA_HOME=%%~b"
)
set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"
set "clients=%~dp0clients\java"
set "jar=%clients%\holdfast-cli\target\holdfast-cli.jar"
set "archive=%clients%\holdfast-cli\target\holdfast-cli.jsa"
set "options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xms32m -Xlog:disable -Dpicocli.disable.closures=true"

"%java%" %options% -cp "%jar%" io.holdfast.cli.local.BuildCheck "%clients%" "%archive%" >nul 2>&1
if %errorlevel%==0 goto run

"%java%" --version | findstr /r /c:"^[a-z]* 25" >nul
if not %errorlevel%==0 (
  echo holdfast: Holdfast needs a JDK 25. Install one, such as Temurin 25, or point JAVA_HOME at it. 1>&2
  exit /b 1
)
echo Building the command line; the first build also downloads dependencies 1>&2
pushd "%~dp0"
call .\mvnw.cmd -q -f clients/java -Pquick -pl holdfast-cli -am package <nul 1>&2
set "built=%errorlevel%"
popd
if not %built%==0 (
  echo holdfast: the build failed 1>&2
  exit /b 1
)

rem An archive of loaded classes shortens each start. If it cannot be written, an empty one marks the build as done.
if exist "%archive%" del /f "%archive%"
"%java%" %options% "-XX:ArchiveClassesAtExit=%archive%" -cp "%jar%" io.holdfast.cli.Training <nul >nul 2>&1
if not exist "%archive%" type nul >"%archive%"

:run
rem The variables of this script do not reach the program, nor the commands that it runs.
endlocal & "%java%" %options% "-XX:SharedArchiveFile=%archive%" "-Dholdfast.checkout=%~dp0." -Dholdfast.program=.\holdfast -jar "%jar%" %*
exit /b %errorlevel%
