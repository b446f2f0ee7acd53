"""The project of the workload `python-children`: the admin site, and the applications that it needs."""

INSTALLED_APPS = [f'django.contrib.{name}' for name in ('admin', 'auth', 'contenttypes', 'sessions', 'messages')]
INSTALLED_APPS += ['gomq.django']
DATABASES = {'default': {'ENGINE': 'django.db.backends.sqlite3', 'NAME': ':memory:'}}
ROOT_URLCONF = 'urls'
SECRET_KEY = 'only for benchmarks'
# The project serves no page, so it lacks the templates and middleware of the admin site.
SILENCED_SYSTEM_CHECKS = ['admin.E403', 'admin.E408', 'admin.E409', 'admin.E410']
