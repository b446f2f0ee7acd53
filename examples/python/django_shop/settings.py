import os

GOMQ_URL = os.environ.get('GOMQ_URL', 'http://127.0.0.1:8000')

# PostgreSQL's own variables, such as PGHOST and PGUSER, give the rest.
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'NAME': os.environ.get('PGDATABASE', 'shop')}}
DEFAULT_AUTO_FIELD = 'django.db.models.BigAutoField'
INSTALLED_APPS = ['shop']
ROOT_URLCONF = 'shop.views'
ALLOWED_HOSTS = ['127.0.0.1', 'localhost']
SECRET_KEY = 'only for this example'

LOGGING = {
    'version': 1,
    'disable_existing_loggers': False,
    'handlers': {'console': {'class': 'logging.StreamHandler'}},
    'loggers': {'gomq': {'handlers': ['console'], 'level': 'INFO'}},
}
