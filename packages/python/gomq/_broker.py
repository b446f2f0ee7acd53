"""Starts the broker of the wheel `gomq-broker`."""

from __future__ import annotations

import contextlib
import importlib.util
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Iterator, Sequence

from ._errors import GomqError


def run_broker(arguments: Sequence[str]) -> None:
    """Makes this process the broker, so that signals and the exit code are its own. Raises GomqError."""
    command = [*_command(), *arguments]
    if sys.platform == 'win32':
        # There `execv` would end this process at once.
        sys.exit(subprocess.call(command))
    os.execv(command[0], command)


@contextlib.contextmanager
def temporary_broker(directory: os.PathLike[str]) -> Iterator[str]:
    """Gives the HTTP address of a broker on free ports. Raises GomqError."""
    listeners = ['--tcp', '127.0.0.1:0', '--http', '127.0.0.1:0', '--mqtt', 'off']
    command = [*_command(), '--data-dir', os.fspath(directory), '--log-level', 'warn', *listeners]
    # The variables of a real broker could make this one join its cluster.
    environment = {name: value for name, value in os.environ.items() if not name.startswith('GOMQ_')}
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as broker:
        try:
            for line in broker.stdout or ():
                if ready := re.match(r'gomq ready .*\bhttp=(\S+)', line):
                    yield f'http://{ready[1]}'
                    return
            raise GomqError(f'the broker has exited with code {broker.wait()}; see its error output', 'UNAVAILABLE')
        finally:
            broker.kill()


def _command() -> list[str]:
    package = importlib.util.find_spec('gomq_broker')
    if package is None or package.origin is None:
        advice = 'install the wheel gomq_broker of your release with pip'
        raise GomqError(f'the broker is not installed; {advice}', 'UNAVAILABLE')
    # A virtual environment need not be active, and so on the path.
    if (node := shutil.which('node', path=sysconfig.get_path('scripts')) or shutil.which('node')) is None:
        advice = 'install it from https://nodejs.org, or with conda install -c conda-forge nodejs'
        raise GomqError(f'the broker needs Node.js 26.1 or newer, and none is on the path; {advice}', 'UNAVAILABLE')
    return [node, os.path.join(os.path.dirname(package.origin), 'bin', 'gomq.js')]
