"""The modules of the package import each other in one direction."""

import ast
import graphlib
import unittest
from pathlib import Path

PACKAGE = Path(__file__).parent.parent / 'gomq'


def imports_of(path):
    """Also those inside functions, and those for type checkers."""
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = path.parents[node.level - 1].joinpath(*(node.module or '').split('.'))
            for alias in node.names:
                places = [base / f'{alias.name}.py', base.with_suffix('.py'), base / '__init__.py']
                yield next(place for place in places if place.exists())


class Imports(unittest.TestCase):
    def test_there_is_no_circle(self):
        graph = {path: set(imports_of(path)) for path in PACKAGE.rglob('*.py')}
        self.assertIn(PACKAGE / '_task.py', graph[PACKAGE / '_client.py'])
        graphlib.TopologicalSorter(graph).prepare()
