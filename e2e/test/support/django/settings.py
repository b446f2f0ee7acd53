import os

import django

TASKS_FRAMEWORK = 'django.tasks' if django.VERSION >= (6,) else 'django_tasks'
INSTALLED_APPS = ['gomq.django', 'shop', *([] if django.VERSION >= (6,) else [TASKS_FRAMEWORK])]
GOMQ_URL = os.environ['GOMQ_URL']
TASKS = {
    'default': {
        'BACKEND': 'gomq.django.backend.TaskBackend',
        'QUEUES': ['default', 'retried', 'idle', 'closing'],
        'OPTIONS': {
            'urls': GOMQ_URL,
            'task_options': {'shop.tasks.version': {'tenant': 'ann', 'max_attempts': 4}},
            'queue_settings': {
                'retried': {'max_attempts': 2, 'retry': {'delays_ms': [5]}},
            },
        },
    },
}
DATABASES = {name: {'ENGINE': 'django.db.backends.postgresql', 'NAME': 'postgres'} for name in ('default', 'other')}
if 'SHOP_KEEPS_CONNECTIONS' in os.environ:
    DATABASES['default'].update(CONN_MAX_AGE=None, CONN_HEALTH_CHECKS=True)
DEBUG = 'SHOP_DEBUG' in os.environ
ROOT_URLCONF = 'shop.urls'
SECRET_KEY = 'only for tests'
